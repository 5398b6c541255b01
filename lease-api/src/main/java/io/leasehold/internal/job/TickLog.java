package io.leasehold.internal.job;

import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.job.JobRules.Report;
import io.leasehold.internal.singleton.StuckTask;
import io.leasehold.internal.text.Causes;
import io.leasehold.internal.text.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The log of the job with this name. A healthy job logs its start, and nothing for its ticks. */
public record TickLog(String name, boolean atLeastOnce) {

  private static final System.Logger LOGGER =
      ShutdownSafeLogger.of("io.leasehold.singleton.Singleton");

  public void scheduled(JobRecord record) {
    if (record.pause() != null) {
      log(Level.INFO, "is paused since " + record.pause().since() + "; use leasehold jobs resume");
    } else {
      record.owedTick().ifPresent(it -> log(Level.INFO, "is scheduled; its next tick is at " + it));
    }
  }

  public void report(Report report) {
    log(report.level(), report.text());
  }

  /**
   * Logs a failure with its message.
   *
   * @param attempt names the attempt, and what follows it
   * @param traceOf the job whose line has the stack trace; empty to log it here
   */
  public void failed(Instant tick, String attempt, Throwable cause, Optional<String> traceOf) {
    String text = "failed in its tick of %s (%s): %s".formatted(tick, attempt, Causes.line(cause));
    if (traceOf.isPresent()) {
      log(Level.ERROR, "%s; the stack trace was logged for %s".formatted(text, traceOf.get()));
    } else {
      error(text, cause);
    }
  }

  public void failedAgain(Instant tick, String attempt, String error) {
    log(Level.DEBUG, "failed again in its tick of %s (%s): %s".formatted(tick, attempt, error));
  }

  public void recovered(Instant tick, String attempt) {
    log(
        Level.INFO,
        "succeeded in its tick of %s (%s), after a failure or a missed tick"
            .formatted(tick, attempt));
  }

  public void cancelled(Instant tick, String reason) {
    String outcome = atLeastOnce ? "is not done yet" : "is not repeated";
    warn("cancelled its tick of %s, which %s: %s".formatted(tick, outcome, reason));
  }

  /**
   * Logs the cancellation of a tick that is interrupted, and not repeated.
   *
   * @param limit the option that has ended the tick; empty after a loss
   */
  public void cancelledWithRollback(Instant tick, String reason, Optional<String> limit) {
    cancelled(
        tick,
        "%s; an open Spring transaction rolls back, even if its work is complete; use atLeastOnce()%s or interruptOnCancel(false)"
            .formatted(reason, limit.map(", a longer %s,"::formatted).orElse("")));
  }

  public void stuck(Instant tick, Duration since) {
    warn(
        "is stuck in its tick of %s, which timed out %s ago; %s"
            .formatted(tick, DurationText.of(since), StuckTask.REMEDY));
  }

  void callFailed(String action, Throwable cause) {
    warn("cannot %s, and retries: %s".formatted(action, cause));
  }

  void requestsUnavailable(Throwable cause) {
    warn("cannot read an operator's requests, and ignores them: " + cause.getMessage());
  }

  public void deletionFailed(String what, Throwable cause) {
    warn("cannot delete its %s: %s".formatted(what, cause));
  }

  public void unknownRecord(String text) {
    log(
        Level.ERROR,
        text.startsWith(JobRecord.TAG)
            ? "runs no tick, because its record is from a later release, or damaged; upgrade this instance, or use leasehold jobs remove"
            : "runs no tick, because its lease has a checkpoint that is not a job's record; give the job another name, or use LeaseInspector.deleteCheckpoint while it is stopped");
  }

  public void noCheckpoints() {
    warn(
        "runs no tick until the cluster has checkpoints; upgrade or remove the members that are down or too old, and then use leasehold jobs run --tick for any missing work");
  }

  public void recordInFuture(Instant settled, Instant now) {
    log(
        Level.ERROR,
        "runs no tick until after %s, because its record is ahead of this clock, which shows %s; correct the clocks and wait, so that no tick repeats. If that is too long, use leasehold jobs remove --force, after which the ticks that ran early run again"
            .formatted(settled, now));
  }

  void calendarFailed(Throwable cause) {
    error("cannot compute its next ticks while its calendar fails; retrying every second", cause);
  }

  void calendarEnded(Instant last) {
    warn("has no tick after %s, because its calendar has ended".formatted(last));
  }

  private void warn(String problem) {
    log(Level.WARNING, problem);
  }

  private void log(Level level, String text) {
    LOGGER.log(level, "Singleton " + name + " " + text);
  }

  private void error(String problem, Throwable cause) {
    LOGGER.log(Level.ERROR, "Singleton " + name + " " + problem, cause);
  }
}
