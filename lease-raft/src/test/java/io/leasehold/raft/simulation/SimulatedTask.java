package io.leasehold.raft.simulation;

import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.singleton.SingletonContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One run of a singleton's or a partition's task. It may return, fail or be slow to stop, and it
 * checks that its lease is not released while it runs.
 */
final class SimulatedTask {

  /**
   * How many times an ended task checks for its loss notification. A count instead of a timeout,
   * which a process pause could use up.
   */
  private static final int LOSS_CHECKS = 10;

  private static final Duration LOSS_CHECK_INTERVAL = Duration.ofMillis(100);
  private static final long MILLI = 1_000_000L;

  private final World world;
  private final SimulatedNode node;
  private final SimulatedProcess process;
  private final String lease;
  private final SingletonContext context;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Subscription losses;
  private boolean lost;
  private boolean endedInLog;

  SimulatedTask(World world, SimulatedNode node, String lease, SingletonContext context) {
    this.world = world;
    this.node = node;
    this.process = node.process();
    this.lease = lease;
    this.context = context;
    this.losses = subscribeToLoss();
  }

  private Subscription subscribeToLoss() {
    String owner =
        node.holder().validGrants().stream()
            .filter(hold -> hold.token() == token() && hold.name().equals(lease))
            .findFirst()
            .map(hold -> hold.owner())
            .orElse(null);
    if (owner == null) {
      world.fail(new Violation(Rule.ONE_TASK, this + " starts without its lease"));
      return () -> {};
    }
    return node.holder()
        .lease(LeaseSettings.of(lease, owner, Duration.ofSeconds(1)))
        .onLost(loss -> lost |= loss.fencingToken() == token());
  }

  /** Returns the task's stage. A reliable task ends only when it is cancelled. */
  CompletionStage<?> start(boolean reliable) {
    world.log(() -> this + " starts");
    world.count(Occurrence.TASK_STARTED);
    context.onCancel(this::cancelled);
    if (!reliable && world.chance(0.3)) {
      boolean succeeds = world.random().nextBoolean();
      world.count(succeeds ? Occurrence.TASK_ENDED : Occurrence.TASK_FAILED);
      endWithin(2_000, succeeds);
    }
    return ended;
  }

  private void cancelled() {
    boolean held = context.isHeld();
    world.count(held ? Occurrence.TASK_STOPPED : Occurrence.TASK_CANCELLED);
    boolean slow = held && world.chance(0.1);
    if (slow) {
      world.count(Occurrence.TASK_SLOW_TO_STOP);
    }
    endWithin(held && !slow ? 300 : 5_000, true);
  }

  private void endWithin(long millis, boolean succeeds) {
    var _ =
        process.schedule(Duration.ofNanos(world.between(0, millis * MILLI)), () -> end(succeeds));
  }

  private void end(boolean succeeds) {
    if (ended.isDone()) {
      return;
    }
    if (endedInLog) {
      awaitLoss(LOSS_CHECKS);
    } else {
      losses.close();
    }
    world.log(() -> this + " ends");
    if (succeeds) {
      ended.complete(null);
    } else {
      ended.completeExceptionally(new IllegalStateException(LoggedErrors.INJECTED));
    }
  }

  private void awaitLoss(int checksLeft) {
    if (lost) {
      losses.close();
    } else if (checksLeft > 0) {
      var _ = process.schedule(LOSS_CHECK_INTERVAL, () -> awaitLoss(checksLeft - 1));
    } else {
      world.fail(new Violation(Rule.TASK_BEFORE_RELEASE, this + " ran after its release"));
    }
  }

  /** Notes whether the grant has ended in the log, which for a running task must be a loss. */
  void compareWith(GrantHistory history) {
    endedInLog |= !isGrantedIn(history);
  }

  boolean isGrantedIn(GrantHistory history) {
    return history.current(lease).filter(period -> period.token == token()).isPresent();
  }

  long token() {
    return context.fencingToken();
  }

  boolean isRunning() {
    return !process.isDead() && !ended.isDone();
  }

  /** Returns whether the task would use its resource now, if only for a last checkpoint. */
  boolean mayAct() {
    return isRunning() && !node.isAsleep() && (context.checkAlive() || context.isHeld());
  }

  boolean isCancelled() {
    return context.isCancelled();
  }

  @Override
  public String toString() {
    return "the task of %s with token %d on %s".formatted(lease, token(), node.name());
  }
}
