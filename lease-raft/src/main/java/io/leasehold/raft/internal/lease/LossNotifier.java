package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.FallbackExecutor;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The loss handlers of a client's leases, and the delivery of each {@link Loss}. Thread-safe. */
final class LossNotifier {

  static final String PAST_DEADLINE =
      "The local deadline passed without a renewal acknowledged by the store; check the quorum, the network, the disks and whether this process was paused";
  static final String UNCONFIRMED_CLOSE =
      "The provider was closed without a confirmed release; the lease expires after its TTL, unless a restarted member completes its release first";

  private static final QueuedLogger LOG = QueuedLogger.of(LossNotifier.class);

  private final ClientRuntime runtime;
  private final ClientSettings config;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile boolean closed;

  /** Also keeps a lease with handlers reachable after the application drops its handles. */
  private final Map<Grant.Holder, List<Registration>> registrations = new ConcurrentHashMap<>();

  LossNotifier(ClientRuntime runtime, ClientSettings config) {
    this.runtime = runtime;
    this.config = config;
  }

  /** Explains a missed deadline, which no store can prevent if it precedes the next renewal. */
  static String pastDeadline(long validityNanos, long intervalNanos) {
    if (intervalNanos < validityNanos) {
      return PAST_DEADLINE;
    }
    return "The local deadline passed, and the margin leaves no time for a renewal: the lease is valid for %s, but renewed only every %s; lower the margin, or shorten the lease's renewalInterval"
        .formatted(inWholeMillis(validityNanos), inWholeMillis(intervalNanos));
  }

  private static String inWholeMillis(long nanos) {
    return DurationText.of(Duration.ofMillis(Math.round(nanos / 1e6)));
  }

  Subscription register(Grant.Holder lease, Consumer<LeaseLost> handler) {
    Registration added = new Registration(handler);
    registrations.merge(
        lease,
        List.of(added),
        (earlier, one) -> Stream.concat(earlier.stream(), one.stream()).toList());
    return () ->
        registrations.computeIfPresent(
            lease,
            (_, all) -> {
              List<Registration> rest = all.stream().filter(each -> each != added).toList();
              return rest.isEmpty() ? null : rest;
            });
  }

  /**
   * Ends a grant with a loss for the handlers that are registered now.
   *
   * @return the grant's loss, which may be an earlier one with another reason; null if the grant
   *     was released
   */
  @Nullable Loss decide(Grant grant, LeaseLost.Reason reason, String message) {
    if (grant.loss() == null && !grant.isReleased()) {
      grant.invalidate(); // first, so that a handler that is added too late sees no live lease
      Grant.Holder lease = grant.holder();
      LeaseLost lost = new LeaseLost(lease.name(), lease.owner(), grant.token(), reason, message);
      List<Runnable> calls = new ArrayList<>(1);
      for (Registration registration : registrations.getOrDefault(lease, List.of())) {
        calls.add(once(registration.handler, lost));
      }
      grant.lose(new Loss(lost, calls));
    }
    return grant.loss();
  }

  /** Submits the handler calls of a grant that is lost. */
  void deliver(Grant grant) {
    submit(grant, runtime.losses());
  }

  /**
   * Ends a grant that is no longer alive, unless it was released, and submits its handler calls.
   * Runs no application code.
   *
   * @return whether there was a call to submit
   */
  boolean reportWithoutStrand(Grant grant) {
    if (grant.isClosing()) {
      decide(grant, LeaseLost.Reason.CLOSED, UNCONFIRMED_CLOSE);
    } else {
      decide(grant, LeaseLost.Reason.UNREACHABLE, PAST_DEADLINE);
    }
    Executor own = runtime.backstop().threads();
    return submit(grant, usesOwnThreads() ? own : call -> own.execute(() -> relay(call)));
  }

  /** Passes a call from one of the provider's threads to the application's executor. */
  private void relay(Runnable call) {
    boolean relayed = false;
    try {
      if (!closed) {
        runtime.losses().execute(call);
        relayed = !closed; // after the close, no timer rescues a call from a blocked executor
      }
    } finally {
      if (!relayed) {
        call.run();
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  private boolean usesOwnThreads() {
    return runtime.losses() == runtime.backstop().threads();
  }

  private boolean submit(Grant grant, Executor executor) {
    Loss loss = grant.loss();
    if (loss == null) {
      return false;
    }
    List<Runnable> calls = loss.unsubmitted();
    for (Runnable call : calls) {
      try {
        executor.execute(limitWait(grant, call));
      } catch (RejectedExecutionException e) {
        LOG.warn(
            "The provider is closed; an onLost handler was not called for {}", loss.event(), e);
      }
    }
    loss.markSubmitted();
    return !calls.isEmpty();
  }

  /** Waits for the application's executor no longer than half of a short margin. */
  private Runnable limitWait(Grant grant, Runnable call) {
    if (!usesOwnThreads()) {
      Duration limit =
          Duration.ofNanos(
              Math.max(0, grant.remainingNanos(runtime.nowNanos()))
                  + config.marginNanos(grant.validityNanos()) / 2);
      if (limit.compareTo(FallbackExecutor.LOSS_WAIT) < 0) {
        Timer.Cancellable rescue = runtime.backstop().after(limit, () -> runOverdue(call));
        return () -> {
          rescue.cancel();
          call.run();
        };
      }
    }
    return call;
  }

  private void runOverdue(Runnable call) {
    if (warned.compareAndSet(false, true)) {
      LOG.warn(
          "The callback executor did not start an onLost handler within half of the lease's margin;"
              + " running it on the provider's own threads. Enlarge the executor, or raise the TTL");
    }
    call.run();
  }

  /** Notes that the provider's threads are about to end, so that no later loss can be reported. */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  private static Runnable once(Consumer<LeaseLost> handler, LeaseLost lost) {
    AtomicBoolean begun = new AtomicBoolean();
    return () -> {
      if (begun.compareAndSet(false, true)) {
        call(handler, lost);
      }
    };
  }

  private static void call(Consumer<LeaseLost> handler, LeaseLost lost) {
    try {
      handler.accept(lost);
    } catch (RuntimeException | Error e) {
      LOG.warn("An onLost handler failed on {}", lost, e);
    }
  }

  /** Has identity, so that a handler may be registered twice. */
  private static final class Registration {
    final Consumer<LeaseLost> handler;

    Registration(Consumer<LeaseLost> handler) {
      this.handler = handler;
    }
  }
}
