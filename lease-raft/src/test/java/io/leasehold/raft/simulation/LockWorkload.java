package io.leasehold.raft.simulation;

import io.leasehold.LeaseException;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.lock.HeldLease;
import io.leasehold.raft.simulation.SimulatedLock.Hold;
import io.leasehold.raft.simulation.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Callers on every node that acquire a lock with random waits, cancel, hold and release. */
final class LockWorkload<R> implements Workload {

  private static final long MILLI = 1_000_000L;
  private static final int CALLERS_PER_NODE = 2;

  /** A wait that outlasts the run, so that no timeout hides a deadlock or a missed wake-up. */
  private static final Duration ENDLESS = Duration.ofHours(1);

  private final Deployment deployment;
  private final World world;
  private final SimulatedLock<R> lock;
  private final List<Call> calls = new ArrayList<>();
  private boolean quiesced;

  LockWorkload(Deployment deployment, SimulatedLock<R> lock) {
    this.deployment = deployment;
    this.world = deployment.world();
    this.lock = lock;
  }

  /** One acquire, until it has failed or its result has been released. */
  private final class Call {
    final SimulatedNode node;
    final SimulatedProcess process;
    final R request;
    final CompletableFuture<? extends HeldLease> response;
    @Nullable Hold<R> hold;

    Call(SimulatedNode node, R request, Duration maxWait) {
      this.node = node;
      this.process = node.process();
      this.request = request;
      world.log(() -> this + " waits for up to " + maxWait);
      calls.add(this);
      this.response = lock.acquire(node, request, maxWait).toCompletableFuture();
      var _ = response.whenComplete(this::responded);
    }

    private void responded(@Nullable HeldLease lease, @Nullable Throwable failure) {
      world.log(() -> this + (lease == null ? " fails: " + failure : " succeeds"));
      if (lease == null) {
        calls.remove(this);
        failed(Futures.unwrap(failure));
        return;
      }
      world.count(Occurrence.RECIPE_LOCK_ACQUIRED);
      hold = new Hold<>(node, request, lease);
      if (!lease.checkAlive()) {
        world.fail(new Violation(Rule.HONEST_GRANT, hold + " was lost before it was returned"));
      }
      var _ = lease.onLost(_ -> world.count(Occurrence.RECIPE_LOCK_LOST));
    }

    private void failed(Throwable cause) {
      switch (cause) {
        case TimeoutException _ -> world.count(Occurrence.RECIPE_LOCK_TIMED_OUT);
        case CancellationException _ -> world.count(Occurrence.RECIPE_LOCK_CANCELLED);
        case LeaseException _ -> world.count(Occurrence.RECIPE_LOCK_FAILED);
        default -> world.fail(new Violation(Rule.NO_ERROR, this + " failed with " + cause, cause));
      }
    }

    /** Holds the result for a random time. Completes after the release or the failure. */
    CompletableFuture<Void> useWithin(long millis) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      var _ =
          response.whenComplete((lease, _) ->
              within(
                  process,
                  lease == null ? 0 : millis,
                  () -> {
                    release();
                    done.complete(null);
                  }));
      return done;
    }

    void release() {
      calls.remove(this);
      if (hold != null) {
        world.log(() -> this + " releases");
        var _ = hold.lease().release();
      }
    }

    boolean isGranted() {
      return hold != null;
    }

    @Override
    public String toString() {
      return "the call for %s on %s".formatted(request, node.name());
    }
  }

  private void within(SimulatedProcess process, long millis, Runnable action) {
    world.after(world.between(0, millis * MILLI), () -> process.run(action));
  }

  @Override
  public void start(SimulatedNode node) {
    for (int i = 0; i < CALLERS_PER_NODE; i++) {
      scheduleNextAction(node);
    }
  }

  private void scheduleNextAction(SimulatedNode node) {
    within(node.process(), deployment.plan().thinkPause().toMillis(), () -> act(node));
  }

  private void act(SimulatedNode node) {
    if (quiesced || node.isClosing()) {
      return;
    }
    Duration limited = Duration.ofNanos(world.between(MILLI, 3_000 * MILLI));
    Call call =
        new Call(node, lock.anyRequest(), world.anyOf(List.of(Duration.ZERO, limited, ENDLESS)));
    if (world.chance(0.2)) {
      within(call.process, 300, () -> call.response.cancel(false));
    }
    var _ = call.useWithin(world.chance(0.1) ? 2_000 : 200).thenRun(() -> scheduleNextAction(node));
  }

  @Override
  public void check() {
    calls.removeIf(call -> call.process.isDead());
    List<Hold<R>> alive = new ArrayList<>();
    for (Call call : calls) {
      if (call.hold != null && !call.node.isAsleep() && call.hold.lease().checkAlive()) {
        alive.add(call.hold);
      }
    }
    lock.check(alive);
  }

  @Override
  public void finish() {
    quiesced = true;
    world.advance(SETTLING);
    awaitIdle();
    checkEveryNodeIsServed();
    checkCapacity();
  }

  private void checkEveryNodeIsServed() {
    List<Call> round =
        deployment.nodes().stream()
            .map(node -> new Call(node, lock.anyRequest(), ENDLESS))
            .toList();
    for (Call call : round) {
      var _ = call.useWithin(200);
    }
    awaitIdle();
    round.forEach(call -> expect(call, true));
  }

  private void checkCapacity() {
    lock.capacity().forEach(request -> expect(tryOnce(request), true));
    expect(tryOnce(lock.anyRequest()), false);
    List.copyOf(calls).forEach(Call::release);
  }

  private Call tryOnce(R request) {
    Call call = new Call(world.anyOf(deployment.nodes()), request, Duration.ZERO);
    world.eventually(() -> require(call.response.isDone(), Rule.LIVENESS, call + " does not end"));
    return call;
  }

  private void expect(Call call, boolean granted) {
    require(call.isGranted() || !granted, Rule.LIVENESS, call + " failed: " + call.response);
    require(!call.isGranted() || granted, Rule.ADMISSION, call + " exceeds the capacity");
  }

  private void awaitIdle() {
    world.eventually(
        () -> require(calls.isEmpty(), Rule.LIVENESS, "calls still pending: " + calls));
    world.eventually(deployment::checkNothingIsHeld);
  }

  private static void require(boolean condition, Rule rule, String violation) {
    if (!condition) {
      throw new Violation(rule, violation);
    }
  }
}
