package io.leasehold.singleton;

import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Claims each tick before it runs. {@link Ticks} explains why no tick starts twice. */
final class AtMostOnceLoop extends TickLoop {

  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(5);

  private final ScheduleChange change;

  private @Nullable Claim pending;
  private CompletableFuture<?> release = CompletableFuture.completedFuture(null);

  /** Why a claim of the awaited tick has failed. */
  private @Nullable Throwable claimFailure;

  /** Whether the latest claim of that tick was refused, so that another node presumably ran it. */
  private boolean refused;

  private record Claim(Tick tick, TimedLease lease, CompletableFuture<Boolean> granted) {}

  AtMostOnceLoop(Parts parts, TaskRun grant) {
    super(parts, grant);
    this.change = new ScheduleChange(job, this::wake);
  }

  private boolean permitsStart(Tick tick) {
    return now().isBefore(tick.startDeadline());
  }

  @Override
  void observe(Instant now) {
    change.observe(now);
  }

  @Override
  boolean awaitsResponse() {
    return pending != null;
  }

  /** A graceful stop waits for a pending claim and its release, so that it costs no tick. */
  @Override
  boolean delaysStop() {
    return pending != null || !release.isDone();
  }

  @Override
  void resolveRequests() {
    if (pending != null && (pending.granted().isDone() || !permitsStart(pending.tick()))) {
      resolve(pending);
    }
  }

  @Override
  void skipUntil(Instant next) {
    if (refused && awaited != null && next.isAfter(awaited.time())) {
      settleUntil(awaited.following());
    }
    if (unsettled == null) {
      settleUntil(next);
    } else if (next.isAfter(unsettled)) {
      String which = ticksUntil(next);
      String cause = TickLog.TOO_LATE;
      if (running != null) {
        cause = TickLog.stillRunning(running.time());
        status.tickPrevented();
      } else if (claimFailure != null) {
        cause = "its claim failed: " + claimFailure.getMessage();
        status.tickPrevented();
      }
      settleUntil(next);
      job.log().skipped(which, cause);
    }
  }

  @Override
  void settleUntil(Instant next) {
    super.settleUntil(next);
    claimFailure = null;
    refused = false;
  }

  @Override
  void pursue(Tick tick, Instant now) {
    try {
      if (!change.check(tick, now)) {
        wakeAfter(schedule.untilChange(tick, now));
        return;
      }
      TimedLease timed = job.claims().named(schedule.claimName(tick));
      CompletableFuture<Boolean> granted =
          timed.acquire(schedule.claimDuration(tick, now)).toCompletableFuture();
      pending = new Claim(tick, timed, granted);
      wakeWhenDone(granted);
    } catch (RuntimeException e) {
      retry(tick, Futures.unwrap(e));
      wake();
    }
  }

  /**
   * Schedules another claim of the same tick, after a failure or else a refusal. A refused claim is
   * tried again because its holder releases it if it cannot use it.
   */
  private void retry(Tick tick, @Nullable Throwable failure) {
    claimFailure = failure;
    refused = failure == null;
    Duration delay = tick.lateness().dividedBy(10);
    retryAt = now().plus(refused ? delay : Collections.min(List.of(delay, RETRY_DELAY_MAX)));
  }

  private void resolve(Claim claim) {
    pending = null;
    Tick tick = claim.tick();
    if (!claim.granted().isDone()) {
      retry(tick, new TimeoutException("the store did not respond in time"));
    } else if (claim.granted().isCompletedExceptionally()) {
      retry(tick, failureOf(claim.granted()));
    } else if (!claim.granted().join()) {
      retry(tick, null);
    } else if (change.mayHaveRun(tick)) {
      // Keep the claim, so that a later holder skips the tick after the other claims have expired.
      settleUntil(tick.following());
      job.log().skipped("the tick of " + tick.time(), "it may have run under another schedule");
    } else if (isEnding() || !grant.checkAlive()) {
      giveBack(claim);
    } else if (permitsStart(tick)) {
      settleUntil(tick.following());
      run(grant.newTick(tick.time()));
    }
  }

  /** Releases the claim of a tick that has not started, so that the successor may have it. */
  private void giveBack(Claim claim) {
    retry(claim.tick(), null);
    release = claim.lease().release().toCompletableFuture();
    wakeWhenDone(release);
  }
}
