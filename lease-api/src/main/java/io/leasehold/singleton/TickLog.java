package io.leasehold.singleton;

import io.leasehold.concurrent.ShutdownSafeLogger;
import io.leasehold.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The warnings of the job with this name. A healthy job logs nothing for its ticks. */
record TickLog(String name) {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Singleton.class);

  void failed(Instant tick, Throwable cause) {
    warn("failed in its tick of " + tick, cause);
  }

  void cancelled(Instant tick, String reason) {
    warn("cancelled its tick of %s, which is not repeated: %s".formatted(tick, reason), null);
  }

  void stuck(Instant tick, Duration since) {
    warn(
        "is stuck in its tick of %s, which timed out %s ago; end its blocking call in onCancel, or restart this process"
            .formatted(tick, DurationText.of(since)),
        null);
  }

  void skipped(String ticks, String cause) {
    warn("skipped %s on this node, because %s".formatted(ticks, cause), null);
  }

  void clockSetBack(Instant resumption) {
    warn(
        "runs no tick before %s, because the wall clock was set back; restart it to resume sooner"
            .formatted(resumption),
        null);
  }

  void calendarFailed(Throwable cause) {
    warn("runs no tick while its calendar fails; retrying every second", cause);
  }

  void calendarEnded(Instant last) {
    warn("has no tick after %s, because its calendar has ended".formatted(last), null);
  }

  private void warn(String problem, @Nullable Throwable cause) {
    LOGGER.log(System.Logger.Level.WARNING, "Singleton " + name + " " + problem, cause);
  }
}
