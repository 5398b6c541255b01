package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.text.DurationText;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The run of one tick, with its timeout and its result. Confined to its {@link JobLoop}, except for
 * {@link #time}, {@link #hasTimedOut} and {@link #isStuck}.
 */
final class TickRun {

  /** Leaves half of the 256 bytes that a record keeps to the root cause. */
  private static final int CHARS_BEFORE_CAUSE = 116;

  private final JobPlan job;
  private final TaskRun context;
  private final Duration ttl;
  private final Timer timer;
  private final Ticker ticker;
  private final TaskCounts counts;
  private final JobStatus status;
  private final Runnable wake;
  private final long startNanos;

  /** Marks the timeout, and after that the time from which the run is stuck. */
  private Timer.Cancellable alarm = () -> {};

  private volatile boolean alarmFired;
  private volatile boolean stuck;
  private volatile boolean timedOut;

  /** Whether {@link #cancel} has run. A loss cancels the context earlier, on another thread. */
  private boolean cancelled;

  private String cancelReason = "";

  /** How the attempt has ended, for the record. */
  record End(Outcome outcome, String error) {}

  /** The task's stage, until a callback is attached to it. */
  private @Nullable CompletionStage<?> unobserved;

  /**
   * @param wake makes the loop call {@link #poll}
   */
  TickRun(ScheduledJob of, TaskRun context, Runnable wake) {
    this.job = of.plan;
    this.context = context;
    this.ttl = of.lease.settings().ttl();
    this.timer = of.timer;
    this.ticker = timer instanceof Ticker virtual ? virtual : System::nanoTime;
    this.counts = of.counts;
    this.status = of.status;
    this.wake = wake;
    this.startNanos = ticker.nanos();
  }

  Instant time() {
    return context.tickTime();
  }

  boolean hasTimedOut() {
    return timedOut;
  }

  boolean isStuck() {
    return stuck;
  }

  void start(Candidacy.Work task) {
    context.onStop(wake);
    status.tickStarted(this);
    counts.started();
    try {
      if (job.timeout() != null) {
        setAlarm(job.timeout());
      }
      unobserved = requireNonNull(task.start(context), "The task returned no stage");
    } catch (Throwable failure) {
      context.stopped(failure);
    }
  }

  private void setAlarm(Duration delay) {
    alarm =
        timer.schedule(
            delay,
            () -> {
              alarmFired = true;
              wake.run();
            });
  }

  /** Enforces the timeout, and returns whether the task has stopped. */
  boolean poll() {
    if (unobserved != null) {
      unobserved.whenComplete((_, failure) -> {
        context.stopped(failure);
        context.reportIfStopped();
      });
      unobserved = null;
    }
    noticeLoss();
    if (alarmFired && !context.hasStopped()) {
      alarmFired = false;
      if (cancelled) {
        stuck = true;
        job.log().stuck(time(), ttl);
      } else {
        timedOut = true;
        counts.failed();
        cancel("it exceeded its timeout of " + DurationText.of(requireNonNull(job.timeout())));
        setAlarm(ttl);
      }
    }
    return context.hasStopped();
  }

  private void noticeLoss() {
    String reason = context.lossReason();
    if (reason != null) {
      cancel(reason);
    }
  }

  /**
   * Warns first, because a cancellation action may block, and the process may exit before the task
   * has stopped. Idempotent.
   */
  void cancel(String reason) {
    try {
      if (!cancelled) {
        cancelled = true;
        cancelReason = reason;
        alarm.cancel();
        alarmFired = false;
        job.log().cancelled(time(), reason);
      }
    } finally {
      context.cancel();
    }
  }

  /** Counts and logs the result of the task, which has stopped. */
  End finish(TaskRun grant) {
    status.tickStopped();
    alarm.cancel();
    noticeLoss();
    Throwable failure = context.failure();
    if (failure == null && !context.isHeld()) {
      // The task can notice the loss, and return early, before the loss is reported.
      cancel(grant.explainUnreportedLoss());
    }
    if (!cancelled && failure != null) {
      counts.failed();
    }
    counts.finished(ticker.nanos() - startNanos);
    try {
      if (failure != null && !(cancelled && Interrupts.explain(failure))) {
        job.log().failed(time(), failure);
      }
    } finally {
      context.cancel();
    }
    if (cancelled) {
      return new End(timedOut ? Outcome.FAILED : Outcome.CANCELLED, cancelReason);
    }
    return failure == null
        ? new End(Outcome.SUCCEEDED, "")
        : new End(Outcome.FAILED, describe(failure));
  }

  /** Returns one line, with the root cause unless the failure's message shows it early. */
  private static String describe(Throwable failure) {
    try {
      String line = firstLineOf(failure);
      String root = firstLineOf(Interrupts.chainOf(failure).getLast());
      int quoted = line.indexOf(root);
      return quoted >= 0 && quoted <= CHARS_BEFORE_CAUSE
          ? line
          : line.substring(0, Math.min(line.length(), CHARS_BEFORE_CAUSE)) + "; caused by " + root;
    } catch (RuntimeException ofApplicationCode) {
      return failure.getClass().getName();
    }
  }

  private static String firstLineOf(Throwable failure) {
    return String.valueOf(failure.toString()).lines().findFirst().orElse("");
  }
}
