package io.leasehold.singleton;

import io.leasehold.internal.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports a tick that this node left unfinished with its grant, if it closes without a record. In
 * an outage the job has no holder then, and {@link MissedTicks} finds no older record afterwards.
 * Thread-safe.
 */
final class InterruptedTick {

  /** Lets this node's next grant report the tick first. */
  private static final Duration HOLDER_ALLOWANCE = Duration.ofSeconds(1);

  private final JobPlan job;
  private final JobStatus status;
  private final Timer timer;
  private volatile @Nullable Tick watched;
  private volatile Timer.Cancellable alarm = () -> {};

  InterruptedTick(JobPlan job, JobStatus status, Timer timer) {
    this.job = job;
    this.status = status;
    this.timer = timer;
  }

  /** Replaces an earlier tick. */
  void watch(Tick tick) {
    alarm.cancel();
    watched = tick;
    Duration left = Duration.between(job.clock().instant(), tick.closes());
    Duration delay = Collections.max(List.of(left, Duration.ZERO)).plus(HOLDER_ALLOWANCE);
    alarm = timer.schedule(delay, () -> check(tick));
  }

  /** Ends the watch of a tick before this time, which is done or reported. */
  void settleUntil(Instant next) {
    Tick tick = watched;
    if (tick != null && tick.time().isBefore(next)) {
      watched = null;
      alarm.cancel();
    }
  }

  void close() {
    settleUntil(Tick.NEVER);
  }

  private void check(Tick tick) {
    if (!tick.equals(watched)) {
      return;
    }
    if (job.clock().instant().isBefore(tick.closes())) {
      watch(tick); // The wall clock is behind the timer.
      return;
    }
    var _ =
        job.claims()
            .find(job.schedule().claimName(tick))
            .whenComplete((claim, failure) -> {
              if (failure != null) {
                abandon(tick, "this node lost the lease, and cannot read whether it is done");
              } else if (claim.isEmpty() && recordWouldBeLive(tick)) {
                abandon(tick, TickLog.NOT_RECORDED);
              }
            });
  }

  private boolean recordWouldBeLive(Tick tick) {
    return job.clock().instant().isBefore(tick.closes().plus(Ticks.CLAIM_ALLOWANCE));
  }

  private void abandon(Tick tick, String cause) {
    if (tick.equals(watched)) {
      status.tickAbandoned(job.clock().instant());
      job.log().abandoned(TickLog.ticks(tick.time(), tick.following(), true), cause);
    }
  }
}
