package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Claims and runs a job's ticks under one grant of its lease, until that grant is asked to finish
 * or is cancelled. {@link Ticks} explains why no tick starts twice.
 *
 * <p>Every event only calls {@link #reconcile}, on an {@link EventQueue}. So does a periodic check,
 * which notices steps of the wall clock and dropped events.
 */
final class TickLoop {

  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(5);

  private final JobPlan job;
  private final Schedule schedule;
  private final SingletonStateMachine.Work task;
  private final Lease lease;
  private final TaskRun grant;
  private final Timer timer;
  private final TaskCounts counts;
  private final JobStatus status;
  private final ExitHold exit;
  private final ScheduleChange change;
  private final Periodic checks;
  private final EventQueue events = new EventQueue();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Timer.Cancellable alarm = () -> {};
  private @Nullable Claim pending;
  private @Nullable TickRun running;
  private CompletableFuture<?> release = CompletableFuture.completedFuture(null);

  /**
   * Every tick before this time has started, was claimed elsewhere or was skipped. Never decreases;
   * null until the schedule has given its first tick.
   */
  private @Nullable Instant unsettled;

  /** The tick at {@link #unsettled}, once the schedule has reached it. */
  private @Nullable Tick awaited;

  /** Why a claim of that tick has failed. */
  private @Nullable Throwable claimFailure;

  /** Whether the latest claim of that tick was refused, so that another node presumably ran it. */
  private boolean refused;

  private Instant retryAt = Instant.MIN;
  private Instant latestTime = Instant.MIN;
  private boolean setBackLogged;

  private record Claim(Tick tick, TimedLease lease, CompletableFuture<Boolean> granted) {}

  TickLoop(
      JobPlan job,
      SingletonStateMachine.Work task,
      Lease lease,
      TaskRun grant,
      Timer timer,
      TaskCounts counts,
      JobStatus status,
      ExitHold exit) {
    this.job = job;
    this.schedule = job.schedule();
    this.task = task;
    this.lease = lease;
    this.grant = grant;
    this.timer = timer;
    this.counts = counts;
    this.status = status;
    this.exit = exit;
    this.change = new ScheduleChange(job, this::wake);
    this.checks = new Periodic(timer, lease.settings().renewalInterval(), this::wake);
  }

  /** Returns a stage that completes once the grant is ending and no tick is running. */
  CompletionStage<Void> start() {
    checks.start();
    grant.onCancel(this::wake);
    grant.onFinishRequest(this::wake);
    // Not on this thread: if this method throws, the lease is released, so no tick may be running.
    var unused = timer.schedule(Duration.ZERO, this::wake);
    return ended;
  }

  private void wake() {
    events.execute(this::reconcile);
  }

  private void wakeAfter(Duration delay) {
    alarm.cancel();
    alarm = timer.schedule(delay, this::wake);
  }

  private Instant now() {
    return job.clock().instant();
  }

  private boolean isEnding() {
    return grant.isCancelled() || grant.isFinishing();
  }

  private boolean permitsStart(Tick tick) {
    return now().isBefore(tick.startDeadline());
  }

  private void reconcile() {
    if (pending != null && (pending.granted().isDone() || !permitsStart(pending.tick()))) {
      resolve(pending);
    }
    TickRun run = running;
    if (run != null) {
      if (grant.checkAlive()) {
        var unused = advance(); // Also in a grace, a run can make the job skip ticks.
      }
      if (run.poll()) {
        running = null;
        run.finish(grant);
      }
    }
    if (isEnding()) {
      stop();
    } else if (pending == null && grant.checkAlive()) {
      claimIfDue();
    }
  }

  private void claimIfDue() {
    Tick tick = advance();
    Instant now = now();
    if (tick == null
        || !tick.equals(awaited)
        || now.isBefore(tick.time())
        || !now.isBefore(tick.closes())
        || running != null) {
      wakeAfter(schedule.untilChange(tick, now));
    } else if (now.isBefore(retryAt)) {
      wakeAfter(Duration.between(now, retryAt));
    } else {
      claim(tick, now);
    }
  }

  /** Settles the ticks that have closed, and returns the schedule's current one. */
  private @Nullable Tick advance() {
    Instant now = now();
    change.observe(now);
    latestTime = now.isAfter(latestTime) ? now : latestTime;
    Tick tick = schedule.current(now);
    if (tick == null) {
      if (awaited != null && !now.isBefore(awaited.closes())) {
        skipUntil(awaited.following());
      }
      return null;
    }
    skipUntil(tick.time());
    if (tick.time().equals(unsettled)) {
      awaited = tick;
    }
    checkClock(tick);
    return tick;
  }

  private void checkClock(Tick current) {
    boolean behind =
        !current.time().equals(unsettled)
            && current.following().isBefore(latestTime.minus(Ticks.CLAIM_ALLOWANCE));
    if (behind) {
      status.tickPrevented();
      if (!setBackLogged) {
        job.log().clockSetBack(requireNonNull(unsettled));
      }
    }
    setBackLogged = behind;
  }

  private void skipUntil(Instant next) {
    if (refused && awaited != null && next.isAfter(awaited.time())) {
      settleUntil(awaited.following());
    }
    if (unsettled == null) {
      settleUntil(next);
    } else if (next.isAfter(unsettled)) {
      boolean single = awaited != null && awaited.following().equals(next);
      String which =
          single
              ? "the tick of " + unsettled
              : "the tick of " + unsettled + " and all others before " + next;
      String cause =
          "it was too late; check for pauses, a slow store, steps of the clock and a failing calendar";
      if (running != null) {
        cause = "the tick of " + running.time() + " was still running";
        status.tickPrevented();
      } else if (claimFailure != null) {
        cause = "its claim failed: " + claimFailure.getMessage();
        status.tickPrevented();
      }
      settleUntil(next);
      job.log().skipped(which, cause);
    }
  }

  private void settleUntil(Instant next) {
    unsettled = next;
    awaited = null;
    claimFailure = null;
    refused = false;
    retryAt = Instant.MIN;
  }

  private void claim(Tick tick, Instant now) {
    try {
      if (!change.check(tick, now)) {
        wakeAfter(schedule.untilChange(tick, now));
        return;
      }
      TimedLease timed = job.claims().named(schedule.claimName(tick));
      CompletableFuture<Boolean> granted =
          timed.acquire(schedule.claimDuration(tick, now)).toCompletableFuture();
      pending = new Claim(tick, timed, granted);
      var unused = granted.whenComplete((result, failure) -> wake());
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
      retry(tick, Futures.unwrap(claim.granted().handle((result, failure) -> failure).join()));
    } else if (!claim.granted().join()) {
      retry(tick, null);
    } else if (change.mayHaveRun(tick)) {
      // Keep the claim, so that a later holder skips the tick after the other claims have expired.
      settleUntil(tick.following());
      job.log().skipped("the tick of " + tick.time(), "it may have run under another schedule");
    } else if (isEnding() || !grant.checkAlive()) {
      giveBack(claim);
    } else if (permitsStart(tick)) {
      exit.begin().ifPresentOrElse(hold -> run(tick, hold), () -> giveBack(claim));
    }
  }

  /** Releases the claim of a tick that has not started, so that the successor may have it. */
  private void giveBack(Claim claim) {
    retry(claim.tick(), null);
    release = claim.lease().release().toCompletableFuture();
    var unused = release.whenComplete((result, failure) -> wake());
  }

  private void run(Tick tick, Runnable allowExit) {
    settleUntil(tick.following());
    TaskRun context = grant.newTick(tick.time());
    context.onCancel(allowExit); // A run that ends is cancelled too.
    running = new TickRun(job, context, lease.settings().ttl(), timer, counts, status, this::wake);
    running.start(task);
  }

  /** A graceful stop waits for a pending claim and its release, so that it costs no tick. */
  private void stop() {
    if (running != null) {
      if (grant.isCancelled()) {
        running.cancel(grant.cancelReason());
      }
    } else if (!ended.isDone() && ((pending == null && release.isDone()) || !grant.isHeld())) {
      alarm.cancel();
      checks.cancel();
      status.grantEnded();
      events.defer(() -> ended.complete(null));
    }
  }
}
