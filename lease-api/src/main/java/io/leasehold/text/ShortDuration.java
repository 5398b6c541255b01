package io.leasehold.text;

import io.leasehold.Internal;
import java.time.Duration;

/**
 * Formats rounded durations for operators: {@code 250ms}, {@code 2.5s}, {@code 29m57s}. {@link
 * io.leasehold.time.DurationText#parse} reads them.
 *
 * @hidden
 */
@Internal
public final class ShortDuration {
  private ShortDuration() {}

  /**
   * Formats a duration in milliseconds if it is below one second, to the nearest tenth of a second
   * below one minute, and otherwise to the nearest second.
   */
  public static String of(Duration duration) {
    long millis = duration.toMillis();
    long step = step(millis);
    return format((millis + step / 2) / step * step);
  }

  /** Like {@link #of}, but rounds up, for a time that the reader must wait. */
  public static String roundedUp(Duration duration) {
    long millis = duration.plusNanos(999_999).toMillis();
    long step = step(millis);
    return format((millis + step - 1) / step * step);
  }

  private static long step(long millis) {
    return millis < 1_000 ? 1 : millis < 60_000 ? 100 : 1_000;
  }

  private static String format(long millis) {
    if (millis < 1_000) {
      return millis <= 0 ? "0s" : millis + "ms";
    }
    long seconds = millis / 1_000;
    return millis % 1_000 != 0
        ? seconds + "." + millis % 1_000 / 100 + "s"
        : part(seconds / 3_600, "h") + part(seconds / 60 % 60, "m") + part(seconds % 60, "s");
  }

  private static String part(long count, String unit) {
    return count == 0 ? "" : count + unit;
  }
}
