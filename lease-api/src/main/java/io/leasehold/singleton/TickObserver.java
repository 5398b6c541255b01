package io.leasehold.singleton;

import io.leasehold.internal.job.JobPosition;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRules.Report;
import io.leasehold.internal.job.JobStart;
import io.leasehold.internal.job.TickLog;
import io.leasehold.time.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Logs and counts the {@link TaskRun} of a tick, and describes its end for the record. */
final class TickObserver implements TaskRun.Observer {

  final TaskRun run;
  private final SingletonParts parts;
  private final TickLog log;
  private final AttemptLog attempt;
  private final Runnable wake;
  private final Ticker ticker;
  private final long startNanos;
  private @Nullable Result result;

  record Result(Outcome outcome, String error) {}

  TickObserver(ScheduledJob owner, Tenure tenure, JobRecord started, Runnable wake) {
    Instant tick = started.runningTick().orElseThrow();
    JobStart job = owner.start;
    this.parts = owner.parts;
    this.attempt = new AttemptLog(owner, started);
    var position = new JobPosition(job.provider(), job.settings(), tenure.token, tenure::isHeld);
    this.run =
        new TaskRun(
            parts.task(),
            tenure,
            new TaskRun.Tick(tick, job.plan().timeout(), position, owner.host.spares),
            job.timer(),
            this);
    this.log = job.plan().log();
    this.wake = wake;
    this.ticker = job.timer() instanceof Ticker virtual ? virtual : System::nanoTime;
    this.startNanos = ticker.nanos();
  }

  void start(Tenure tenure) {
    tenure.add(run);
    parts.counts().started();
    run.start();
  }

  @Override
  public void wake() {
    wake.run();
  }

  @Override
  public void aborted(String reason) {
    if (run.hasTimedOut()) {
      parts.counts().failed();
    }
    if (movesByChoice()) {
      log.report(
          new Report(
              Level.INFO,
              "stops its tick of " + run.tickTime() + ", which the next holder continues"));
    } else if (!log.atLeastOnce() && run.isInterruptible()) {
      log.cancelledWithRollback(run.tickTime(), reason, exceededLimit());
    } else if (!run.hasTimedOut() || !attempt.repeats(reason)) {
      log.cancelled(run.tickTime(), reason);
    }
  }

  private Optional<String> exceededLimit() {
    if (run.hasTimedOut()) {
      return Optional.of("timeout");
    }
    return run.isHeld() ? Optional.of("shutdownGrace") : Optional.empty();
  }

  @Override
  public void stuck() {
    Duration ttl = parts.settings().ttl();
    if (run.hasTimedOut()) {
      log.stuck(run.tickTime(), ttl);
    } else {
      parts.listener().stuck(ttl);
    }
  }

  /** These options ask for a long tick to end its step at a stop, and to continue elsewhere. */
  private boolean movesByChoice() {
    return log.atLeastOnce()
        && parts.grace().length().isZero()
        && parts.task() instanceof Task.Blocking
        && !run.isInterruptible()
        && !run.hasTimedOut()
        && run.isHeld();
  }

  /** Returns null while the task runs. */
  @Nullable Result poll() {
    Work.End end = result == null ? run.poll() : null;
    if (end != null) {
      result = finish(end.failure());
    }
    return result;
  }

  private Result finish(@Nullable Throwable failure) {
    String aborted = run.abortReason();
    if (aborted == null && failure != null) {
      parts.counts().failed();
    }
    parts.counts().finished(ticker.nanos() - startNanos);
    try {
      if (failure != null) {
        attempt.failed(failure, aborted);
      } else if (aborted == null) {
        attempt.succeeded();
      }
    } finally {
      run.close();
    }
    if (aborted != null) {
      return new Result(run.hasTimedOut() ? Outcome.FAILED : Outcome.CANCELLED, aborted);
    }
    return failure == null
        ? new Result(Outcome.SUCCEEDED, "")
        : new Result(Outcome.FAILED, Failures.describe(failure));
  }
}
