package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseStatus;
import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Attempts each tick until it succeeds or closes, and claims it afterwards. The claim is then the
 * record that the tick is done.
 *
 * <p>An attempt starts only if a read under this grant has found no claim, and the tick is
 * <em>afterwards</em> still open. A claim outlasts its tick on every clock, as {@link Ticks}
 * explains, so an expired record cannot cause a repeat.
 */
final class AtLeastOnceLoop extends TickLoop {

  private final TickRecorder recorder;
  private final InterruptedTick interrupted;

  /** The ticks that closed before this grant; null before its first tick, and once reported. */
  private @Nullable MissedTicks missed;

  /** The read of the awaited tick's claim. */
  private @Nullable CompletableFuture<Optional<LeaseStatus>> lookup;

  /** The tick of the latest attempt. */
  private @Nullable Tick attempted;

  // of the awaited tick
  private int failedAttempts;
  private int failedReads;

  /** The reads since its claim was found; zero while it has none. */
  private int sightings;

  AtLeastOnceLoop(Parts parts, TaskRun grant) {
    super(parts, grant);
    this.recorder = new TickRecorder(this);
    this.interrupted = parts.interrupted();
  }

  /** The loop goes on during a lookup, because it must notice when the tick closes. */
  @Override
  boolean awaitsResponse() {
    return false;
  }

  /** A cancelled attempt that does not stop keeps the lease, so no successor reports its tick. */
  @Override
  boolean skipsTicksDuringRun() {
    return grant.isHeld();
  }

  @Override
  boolean delaysStop() {
    return recorder.isBusy() || (missed != null && missed.awaitsResponse());
  }

  @Override
  void loopEnded() {
    recorder.close();
    if (awaited != null && awaited.equals(attempted) && sightings == 0) {
      interrupted.watch(awaited);
    }
  }

  @Override
  void resolveRequests() {
    recorder.reconcile();
    if (missed != null && !isEnding()) {
      missed.retryIfDue();
    }
    if (missed != null && missed.isKnown()) {
      MissedTicks known = missed;
      missed = null;
      known.describe().ifPresent(ticks -> abandon(ticks, TickLog.NOT_RECORDED));
    }
  }

  @Override
  void pursue(Tick tick, Instant now) {
    CompletableFuture<Optional<LeaseStatus>> sent = lookup;
    if (sent == null) {
      lookup = job.claims().find(schedule.claimName(tick));
      wakeAfter(schedule.untilChange(tick, now));
      wakeWhenDone(lookup);
    } else if (sent.isDone()) {
      lookup = null;
      if (sent.isCompletedExceptionally()) {
        readFailed(tick, failureOf(sent));
      } else {
        act(tick, sent.join());
      }
      wake();
    }
  }

  private void readFailed(Tick tick, Throwable cause) {
    if (sightings > 0) {
      retryAfter(tick, tick.retryDelay(++sightings));
      return;
    }
    retryAfter(tick, tick.retryDelay(++failedReads));
    status.tickPrevented();
    if (failedReads == 1) {
      job.log().readFailed(tick.time(), cause);
    }
  }

  private void act(Tick tick, Optional<LeaseStatus> claim) {
    sightings = claim.isPresent() ? sightings + 1 : 0;
    if (tick.equals(status.unrecorded())) {
      settleUntil(tick.following());
      status.tickFoundDone();
    } else if (claim.isPresent()) {
      watchForRelease(tick, claim.get());
      status.tickFoundDone();
    } else if (tick.isOpen(now()) && !isEnding() && grant.checkAlive()) {
      retryAfter(tick, tick.retryDelay(failedAttempts + 1)); // in case the attempt cannot begin
      attempted = tick;
      run(grant.newTick(tick.time()));
    }
  }

  /**
   * A node without the option releases a claim that it cannot use, and the tick must then run. Its
   * claim can also expire while the tick is open, so the reads end before that.
   */
  private void watchForRelease(Tick tick, LeaseStatus claim) {
    Duration delay = tick.retryDelay(sightings);
    if (claim.remaining().compareTo(delay.multipliedBy(2).plus(Ticks.CLAIM_ALLOWANCE)) > 0) {
      retryAfter(tick, delay);
    } else {
      settleUntil(tick.following());
    }
  }

  @Override
  void runEnded(boolean succeeded) {
    Tick tick = requireNonNull(attempted);
    boolean isAwaited = tick.equals(awaited);
    if (succeeded) {
      if (isAwaited) {
        settleUntil(tick.following());
      }
      recorder.record(tick);
    } else if (isAwaited) {
      retryAfter(tick, tick.retryDelay(++failedAttempts));
      if (!now().isBefore(tick.closes())) {
        skipUntil(tick.following()); // The grant may be ending, and then reads no schedule.
      }
    }
    resolveRequests();
  }

  /** Wakes when the tick closes at the latest, to abandon it and start the next one on time. */
  private void retryAfter(Tick tick, Duration delay) {
    retryAt = Collections.min(List.of(now().plus(delay), tick.closes()));
  }

  @Override
  void skipUntil(Instant next) {
    if (sightings > 0 && awaited != null && next.isAfter(awaited.time())) {
      settleUntil(awaited.following());
    }
    if (unsettled == null) {
      settleUntil(next);
      missed = new MissedTicks(job, status, next, this::wake);
    } else if (next.isAfter(unsettled)) {
      String which = ticksUntil(next);
      String cause = whyUnfinished();
      settleUntil(next);
      abandon(which, cause);
    }
  }

  private String whyUnfinished() {
    if (running != null) {
      return running.time().equals(unsettled)
          ? "its last attempt was still running"
          : TickLog.stillRunning(running.time());
    }
    if (failedAttempts > 0) {
      return "no attempt succeeded in time";
    }
    return failedReads > 0 ? "its record could not be read" : TickLog.TOO_LATE;
  }

  private void abandon(String ticks, String cause) {
    status.tickFailed();
    status.tickAbandoned(now());
    job.log().abandoned(ticks, cause);
  }

  @Override
  void settleUntil(Instant next) {
    if (unsettled != null) {
      interrupted.settleUntil(next);
    }
    super.settleUntil(next);
    lookup = null;
    failedAttempts = 0;
    failedReads = 0;
    sightings = 0;
  }
}
