package io.leasehold.internal.text;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations. {@link io.leasehold.internal.text.DurationText#parse} reads every form. */
public final class DurationFormat {
  private DurationFormat() {}

  /** For messages: in the largest unit that divides the duration, as in {@code 10 min}. */
  public static String exact(Duration duration) {
    long seconds = duration.toSeconds();
    int nanos = duration.toNanosPart();
    if (nanos != 0 || seconds == 0) {
      BigDecimal millis = BigDecimal.valueOf(seconds).movePointRight(3);
      return millis.add(BigDecimal.valueOf(nanos, 6)).stripTrailingZeros().toPlainString() + " ms";
    }
    if (seconds % 3_600 == 0) {
      return seconds / 3_600 + " h";
    }
    return seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
  }

  /** For flags and HTTP requests: the whole milliseconds as one word, as in {@code 10m}. */
  public static String compact(Duration duration) {
    return exact(Duration.ofMillis(duration.toMillis())).replace("min", "m").replace(" ", "");
  }

  /**
   * For operators: in milliseconds below one second, to the nearest tenth of a second below one
   * minute, and otherwise to the nearest second, as in {@code 29m57s}.
   */
  public static String rounded(Duration duration) {
    long millis = duration.toMillis();
    long step = step(millis);
    return inParts((millis + step / 2) / step * step);
  }

  /** Like {@link #rounded}, but rounds up, for a time that the reader must wait. */
  public static String roundedUp(Duration duration) {
    long millis = duration.plusNanos(999_999).toMillis();
    long step = step(millis);
    return inParts((millis + step - 1) / step * step);
  }

  private static long step(long millis) {
    return millis < 1_000 ? 1 : millis < 60_000 ? 100 : 1_000;
  }

  private static String inParts(long millis) {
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
