package io.leasehold.singleton;

import static java.lang.System.Logger.Level.WARNING;
import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.TimedLease;
import io.leasehold.concurrent.EventQueue;
import io.leasehold.concurrent.Futures;
import io.leasehold.concurrent.ShutdownSafeLogger;
import io.leasehold.time.DurationText;
import io.leasehold.time.Periodic;
import io.leasehold.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Claims and runs a periodic singleton's ticks under one grant of its lease, until that grant is
 * cancelled. {@link Ticks} explains why no tick starts twice.
 *
 * <p>Every event only calls {@link #reconcile}, on an {@link EventQueue}. So does a periodic check,
 * which notices steps of the wall clock and dropped events.
 */
final class TickLoop {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  private final Schedule schedule;
  private final Ticks ticks;
  private final AsyncSingletonTask task;
  private final Lease lease;
  private final TaskRun grant;
  private final Timer timer;
  private final TaskCounts counts;
  private final Periodic checks;
  private final EventQueue events = new EventQueue();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Timer.Cancellable alarm = () -> {};
  private @Nullable Claim pending;
  private @Nullable TaskRun running;
  private CompletableFuture<?> release = CompletableFuture.completedFuture(null);

  /** The latest tick that has started, was claimed elsewhere or was skipped. Never decreases. */
  private long settled;

  /** Why a claim of the tick after {@link #settled} has failed. */
  private @Nullable Throwable claimFailure;

  /** Whether the latest claim of that tick was refused, so that another node presumably ran it. */
  private boolean refused;

  private Instant retryAt = Instant.MIN;

  /** The running task's stage, until a callback is attached to it. */
  private @Nullable CompletionStage<?> unobserved;

  private record Claim(long tick, TimedLease lease, CompletableFuture<Boolean> granted) {}

  TickLoop(
      Schedule schedule,
      AsyncSingletonTask task,
      Lease lease,
      TaskRun grant,
      Timer timer,
      TaskCounts counts) {
    this.schedule = schedule;
    this.ticks = schedule.ticks();
    this.task = task;
    this.lease = lease;
    this.grant = grant;
    this.timer = timer;
    this.counts = counts;
    this.checks = new Periodic(timer, lease.settings().renewalInterval(), this::wake);
    this.settled = schedule.lastClosed(schedule.clock().instant());
  }

  /** Returns a stage that completes once the grant is cancelled and no tick is running. */
  CompletionStage<Void> start() {
    checks.start();
    grant.onCancel(this::wake);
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

  private void reconcile() {
    if (pending != null && (pending.granted().isDone() || !schedule.permitsStart(pending.tick()))) {
      resolve(pending);
    }
    if (running != null) {
      observe(running);
    }
    if (grant.isCancelled()) {
      stop();
    } else if (pending == null && grant.checkAlive()) {
      claimIfDue(schedule.clock().instant());
    }
  }

  private void claimIfDue(Instant now) {
    skipThrough(schedule.lastClosed(now));
    long tick = ticks.at(now);
    if (tick > settled && running == null) {
      if (now.isBefore(retryAt)) {
        wakeAfter(Duration.between(now, retryAt));
      } else {
        claim(tick, now);
      }
      return;
    }
    if (ticks.deadline(tick).isBefore(ticks.timeOf(settled)) && !counts.tickFailed) {
      counts.tickFailed = true;
      warn(
          "runs no tick before %s, because the wall clock was set back; restart it to resume sooner"
              .formatted(ticks.timeOf(settled + 1)),
          null);
    }
    wakeAfter(Duration.between(now, ticks.timeOf(tick + 1)));
  }

  private void claim(long tick, Instant now) {
    try {
      TimedLease timed = schedule.claim(tick);
      CompletableFuture<Boolean> granted =
          timed.acquire(ticks.claimDuration(tick, now)).toCompletableFuture();
      pending = new Claim(tick, timed, granted);
      var unused = granted.whenComplete((result, failure) -> wake());
    } catch (RuntimeException e) {
      retry(e);
      wake();
    }
  }

  /** Schedules another claim of the same tick, after a failure or else a refusal. */
  private void retry(@Nullable Throwable failure) {
    claimFailure = failure;
    refused = failure == null;
    retryAt =
        schedule
            .clock()
            .instant()
            .plus(refused ? schedule.delayAfterRefusal() : schedule.delayAfterFailure());
  }

  private void settle(long tick) {
    settled = tick;
    claimFailure = null;
    refused = false;
    retryAt = Instant.MIN;
  }

  private void resolve(Claim claim) {
    pending = null;
    if (!claim.granted().isDone()) {
      retry(new TimeoutException("the store did not respond in time"));
    } else if (claim.granted().isCompletedExceptionally()) {
      retry(Futures.unwrap(claim.granted().handle((result, failure) -> failure).join()));
    } else if (!claim.granted().join()) {
      retry(null);
    } else if (!grant.checkAlive()) {
      // Nothing has run, so the successor may have the tick.
      release = claim.lease().release().toCompletableFuture();
      var unused = release.whenComplete((result, failure) -> wake());
    } else if (schedule.permitsStart(claim.tick())) {
      run(claim.tick());
    }
  }

  private void run(long tick) {
    settle(tick);
    TaskRun begun = new TaskRun(lease, grant.fencingToken(), ticks.timeOf(tick));
    running = begun;
    counts.starts.incrementAndGet();
    try {
      unobserved = requireNonNull(task.start(begun), "The task returned no stage");
    } catch (Throwable failure) {
      begun.stopped(failure);
    }
  }

  private void observe(TaskRun current) {
    if (unobserved != null) {
      unobserved.whenComplete(
          (result, failure) -> {
            current.stopped(failure);
            wake();
          });
      unobserved = null;
    }
    if (current.hasStopped()) {
      finish(current);
    }
  }

  private void finish(TaskRun over) {
    Throwable failure = over.failure();
    if (failure == null && !over.isHeld()) {
      // The task can notice the loss, and return early, before the loss is reported.
      cancel(over);
    }
    boolean cancelled = over.isCancelled();
    if (!cancelled) {
      skipThrough(schedule.lastClosed(schedule.clock().instant()));
      counts.tickFailed = failure != null;
      counts.failures.addAndGet(failure == null ? 0 : 1);
    }
    running = null;
    over.cancel();
    if (failure != null && !(cancelled && Interrupts.explain(failure))) {
      warn("failed in its tick of " + over.tickTime(), failure);
    }
  }

  private void skipThrough(long tick) {
    if (refused && tick > settled) {
      settle(settled + 1);
    }
    if (tick <= settled) {
      return;
    }
    String cause;
    if (running != null) {
      cause = "the tick of " + running.tickTime() + " was still running";
      counts.tickFailed = true;
    } else if (claimFailure != null) {
      cause = "its claim failed: " + claimFailure.getMessage();
      counts.tickFailed = true;
    } else {
      cause =
          "it was over %s late; check for pauses, a slow store and steps of the clock"
              .formatted(DurationText.of(schedule.lateness()));
    }
    String which = tick == settled + 1 ? "the tick of" : (tick - settled) + " ticks up to";
    settle(tick);
    warn(
        "skipped %s %s on this node, because %s".formatted(which, ticks.timeOf(tick), cause), null);
  }

  /** A graceful stop waits for a pending claim and its release, so that it costs no tick. */
  private void stop() {
    if (running != null) {
      cancel(running);
    } else if (!ended.isDone() && ((pending == null && release.isDone()) || !grant.isHeld())) {
      alarm.cancel();
      checks.cancel();
      counts.tickFailed = false;
      events.defer(() -> ended.complete(null));
    }
  }

  /** Warns immediately, because the process may exit before the run has stopped. */
  private void cancel(TaskRun current) {
    boolean first = !current.isCancelled();
    current.cancel();
    if (first) {
      warn(
          "cancelled its tick of %s, which is not repeated: %s"
              .formatted(current.tickTime(), grant.cancelReason()),
          null);
    }
  }

  private void warn(String problem, @Nullable Throwable cause) {
    LOGGER.log(WARNING, "Singleton " + lease.settings().name() + " " + problem, cause);
  }
}
