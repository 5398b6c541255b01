package io.leasehold.singleton;

import io.leasehold.internal.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Claims a tick that has succeeded, and retries for as long as another node could start it. The
 * tick is kept in the {@link JobStatus}, so that this node's next grant records it instead of
 * repeating it. Confined to its {@link TickLoop}.
 */
final class TickRecorder {

  private final TickLoop loop;
  private final JobPlan job;
  private final JobStatus status;

  private @Nullable CompletableFuture<Boolean> pending;
  private Timer.Cancellable alarm = () -> {};
  private Instant retryAt = Instant.MIN;
  private int retries;
  private boolean refused;
  private boolean closed;

  TickRecorder(TickLoop loop) {
    this.loop = loop;
    this.job = loop.job;
    this.status = loop.status;
  }

  /** Replaces an earlier tick, which has closed. {@link #reconcile} sends the request. */
  void record(Tick tick) {
    reset(tick);
  }

  private void reset(@Nullable Tick tick) {
    status.setUnrecorded(tick);
    pending = null;
    alarm.cancel();
    retryAt = Instant.MIN;
    retries = 0;
    refused = false;
  }

  /** Returns whether a stop should wait: for a response, and for retries until its grace ends. */
  boolean isBusy() {
    return pending != null
        || (status.unrecorded() != null && !refused && !loop.grant.isCancelled());
  }

  /** Leaves the tick to the next grant. */
  void close() {
    closed = true;
    alarm.cancel();
  }

  void reconcile() {
    Tick tick = status.unrecorded();
    if (tick == null || closed) {
      return;
    }
    Instant now = job.clock().instant();
    CompletableFuture<Boolean> sent = pending;
    if (!now.isBefore(tick.closes().plus(Ticks.CLOCK_ALLOWANCE))) {
      reset(null); // The tick has closed on every clock.
    } else if (sent != null && sent.isDone()) {
      resolve(tick, sent, now);
    } else if (sent == null && !now.isBefore(retryAt) && loop.grant.isHeld()) {
      pending =
          CompletableFuture.completedFuture(job.schedule().claimName(tick))
              .thenCompose(name ->
                  job.claims().named(name).acquire(job.schedule().claimDuration(tick, now)));
      loop.wakeWhenDone(pending);
    }
  }

  /** A refusal is retried too, because a grant whose request has timed out is released later. */
  private void resolve(Tick tick, CompletableFuture<Boolean> sent, Instant now) {
    pending = null;
    boolean failed = sent.isCompletedExceptionally();
    if (!failed && sent.join()) {
      reset(null);
      return;
    }
    refused = !failed;
    Duration delay = tick.retryDelay(++retries);
    retryAt = now.plus(delay);
    alarm = loop.wakeAlsoAfter(delay);
    if (failed && retries == 1) {
      job.log().recordFailed(tick.time(), TickLoop.failureOf(sent));
    }
  }
}
