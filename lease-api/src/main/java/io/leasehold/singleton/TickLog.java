package io.leasehold.singleton;

import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.singleton.StuckTask;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.time.Instant;

/** The log of the job with this name. A healthy job logs its start, and nothing for its ticks. */
record TickLog(String name, Guarantee guarantee) {

  static final String TOO_LATE =
      "it was too late; check for pauses, a slow store, steps of the clock and a failing calendar";

  static final String NOT_RECORDED = "no instance recorded a success in time";

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  /** Names the ticks from the first until before the next. */
  static String ticks(Instant first, Instant next, boolean single) {
    return "the tick of " + first + (single ? "" : " and all others before " + next);
  }

  static String stillRunning(Instant tick) {
    return "the tick of " + tick + " was still running";
  }

  void scheduled(Instant next) {
    LOGGER.log(
        System.Logger.Level.INFO,
        "Singleton " + name + " is scheduled; its next tick is at " + next);
  }

  void failed(Instant tick, Throwable cause) {
    error("failed in its tick of " + tick, cause);
  }

  void cancelled(Instant tick, String reason) {
    String outcome = guarantee == Guarantee.AT_MOST_ONCE ? "is not repeated" : "is not done yet";
    warn("cancelled its tick of %s, which %s: %s".formatted(tick, outcome, reason));
  }

  void stuck(Instant tick, Duration since) {
    warn(
        "is stuck in its tick of %s, which timed out %s ago; %s"
            .formatted(tick, DurationText.of(since), StuckTask.REMEDY));
  }

  void skipped(String ticks, String cause) {
    warn("skipped %s on this node, because %s".formatted(ticks, cause));
  }

  void abandoned(String ticks, String cause) {
    LOGGER.log(
        System.Logger.Level.ERROR,
        "Singleton %s abandoned %s, because %s; once no attempt is running, complete any missing work (docs/billing.md, When a tick runs again)"
            .formatted(name, ticks, cause));
  }

  void readFailed(Instant tick, Throwable cause) {
    warn("cannot read whether its tick of %s is done, and retries: %s".formatted(tick, cause));
  }

  void recordFailed(Instant tick, Throwable cause) {
    warn(
        "cannot record its tick of %s as done, and retries; a successor would repeat the tick: %s"
            .formatted(tick, cause));
  }

  void clockSetBack(Instant resumption) {
    warn(
        "runs no tick before %s, because the wall clock was set back; restart it to resume sooner"
            .formatted(resumption));
  }

  void calendarFailed(Throwable cause) {
    error("runs no tick while its calendar fails; retrying every second", cause);
  }

  void calendarEnded(Instant last) {
    warn("has no tick after %s, because its calendar has ended".formatted(last));
  }

  private void warn(String problem) {
    LOGGER.log(System.Logger.Level.WARNING, "Singleton " + name + " " + problem);
  }

  private void error(String problem, Throwable cause) {
    LOGGER.log(System.Logger.Level.ERROR, "Singleton " + name + " " + problem, cause);
  }
}
