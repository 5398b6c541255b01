package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.EventQueue;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Follows a job's schedule and runs its ticks under one grant of its lease, until that grant is
 * asked to finish or is cancelled. A subclass decides when a tick is claimed.
 *
 * <p>Every event only calls {@link #reconcile}, on an {@link EventQueue}. So does a periodic check,
 * which notices steps of the wall clock and dropped events.
 */
abstract sealed class TickLoop permits AtMostOnceLoop, AtLeastOnceLoop {

  final JobPlan job;
  final Schedule schedule;
  final TaskRun grant;
  final JobStatus status;

  private final Parts parts;
  private final Periodic checks;
  private final EventQueue events = new EventQueue();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Timer.Cancellable alarm = () -> {};
  @Nullable TickRun running;

  /**
   * No tick before this time will start under this grant. Never decreases; null until the schedule
   * has given its first tick.
   */
  @Nullable Instant unsettled;

  /** The tick at {@link #unsettled}, once the schedule has reached it. */
  @Nullable Tick awaited;

  /** The earliest time for the next request about that tick. */
  Instant retryAt = Instant.MIN;

  private Instant latestTime = Instant.MIN;
  private boolean setBackLogged;

  /** The dependencies that the loops of one start share. */
  record Parts(
      JobPlan job,
      SingletonStateMachine.Work task,
      LeaseSettings settings,
      Timer timer,
      TaskCounts counts,
      JobStatus status,
      InterruptedTick interrupted) {

    TickLoop newLoop(TaskRun grant) {
      return switch (job.guarantee()) {
        case AT_MOST_ONCE -> new AtMostOnceLoop(this, grant);
        case AT_LEAST_ONCE -> new AtLeastOnceLoop(this, grant);
      };
    }
  }

  TickLoop(Parts parts, TaskRun grant) {
    this.parts = parts;
    this.job = parts.job();
    this.schedule = job.schedule();
    this.grant = grant;
    this.status = parts.status();
    this.checks = new Periodic(parts.timer(), parts.settings().renewalInterval(), this::wake);
  }

  /** Handles the store's responses. */
  abstract void resolveRequests();

  /** Takes the next step towards the start of the awaited tick, which is open. */
  abstract void pursue(Tick tick, Instant now);

  /** Settles and reports the ticks before this time, which have closed. */
  abstract void skipUntil(Instant next);

  /** Returns whether a request is pending on which the start of a tick depends. */
  abstract boolean awaitsResponse();

  /** Returns whether a graceful stop must wait for the store. */
  abstract boolean delaysStop();

  /** Returns whether this grant reports the ticks that close while its task runs. */
  boolean skipsTicksDuringRun() {
    return grant.checkAlive();
  }

  /** Receives each time at which the schedule is read. */
  void observe(Instant now) {}

  /** Receives the result of each run. */
  void runEnded(boolean succeeded) {}

  /** Runs once, when the loop ends. */
  void loopEnded() {}

  /** Returns a stage that completes once the grant is ending and no tick is running. */
  final CompletionStage<Void> start() {
    checks.start();
    grant.onCancel(this::wake);
    grant.onFinishRequest(this::wake);
    // Not on this thread: if this method throws, the lease is released, so no tick may be running.
    var _ = parts.timer().schedule(Duration.ZERO, this::wake);
    return ended;
  }

  final void wake() {
    events.execute(this::reconcile);
  }

  final void wakeAfter(Duration delay) {
    alarm.cancel();
    alarm = wakeAlsoAfter(delay);
  }

  /** Unlike {@link #wakeAfter}, keeps the loop's alarm. */
  final Timer.Cancellable wakeAlsoAfter(Duration delay) {
    return parts.timer().schedule(delay, this::wake);
  }

  final void wakeWhenDone(CompletableFuture<?> request) {
    var _ = request.whenComplete((result, failure) -> wake());
  }

  /** Returns the cause of a request that has failed. */
  static Throwable failureOf(CompletableFuture<?> request) {
    return Futures.unwrap(request.handle((result, failure) -> failure).join());
  }

  final Instant now() {
    return job.clock().instant();
  }

  final boolean isEnding() {
    return grant.isCancelled() || grant.isFinishing();
  }

  private void reconcile() {
    resolveRequests();
    TickRun run = running;
    if (run != null) {
      if (skipsTicksDuringRun()) {
        var _ = advance(); // Also in a grace, a run can make the job skip ticks.
      }
      if (run.poll()) {
        running = null;
        runEnded(run.finish(grant));
      }
    }
    if (isEnding()) {
      stop();
    } else if (!awaitsResponse() && grant.checkAlive()) {
      pursueIfDue();
    }
  }

  private void pursueIfDue() {
    Tick tick = advance();
    Instant now = now();
    if (tick == null || !tick.equals(awaited) || !tick.isOpen(now) || running != null) {
      wakeAfter(schedule.untilChange(tick, now));
    } else if (now.isBefore(retryAt)) {
      wakeAfter(Duration.between(now, retryAt));
    } else {
      pursue(tick, now);
    }
  }

  /** Settles the ticks that have closed, and returns the schedule's current one. */
  private @Nullable Tick advance() {
    Instant now = now();
    observe(now);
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

  /** Names the unsettled ticks before this time, for the log. */
  final String ticksUntil(Instant next) {
    return TickLog.ticks(
        requireNonNull(unsettled), next, awaited != null && awaited.following().equals(next));
  }

  void settleUntil(Instant next) {
    unsettled = next;
    awaited = null;
    retryAt = Instant.MIN;
  }

  final void run(TaskRun context) {
    running =
        new TickRun(
            job,
            context,
            parts.settings().ttl(),
            parts.timer(),
            parts.counts(),
            status,
            this::wake);
    running.start(parts.task());
  }

  private void stop() {
    if (running != null) {
      if (grant.isCancelled()) {
        running.cancel(grant.cancelReason());
      }
    } else if (!ended.isDone() && (!delaysStop() || !grant.isHeld())) {
      alarm.cancel();
      checks.cancel();
      status.grantEnded();
      events.defer(() -> ended.complete(null));
      loopEnded();
    }
  }
}
