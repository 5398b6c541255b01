package io.leasehold.harness;

import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.time.Duration;

/** Parses and formats the durations of the command line and the HTTP API, such as {@code 250ms}. */
public final class DurationNotation {

  /** The longest accepted duration, which keeps deadline arithmetic from overflowing. */
  public static final Duration MAX = Duration.ofDays(366);

  private DurationNotation() {}

  /**
   * Parses a duration as {@link DurationText#parse} does, in whole milliseconds up to {@link #MAX}.
   *
   * @throws IllegalArgumentException with a message that completes the sentence "the ttl …"
   */
  public static Duration parse(String text) {
    Duration duration = parseUpToMax(text);
    if (duration.toNanosPart() % 1_000_000 != 0) {
      throw new IllegalArgumentException(
          "must be a whole number of milliseconds: " + Quoted.text(text));
    }
    return duration;
  }

  /** Like {@link #parse}, but rounds a fraction of a millisecond up. */
  public static Duration parseRoundingUp(String text) {
    return Duration.ofMillis(parseUpToMax(text).plusNanos(999_999).toMillis());
  }

  private static Duration parseUpToMax(String text) {
    Duration duration = DurationText.parse(text);
    if (duration.compareTo(MAX) > 0) {
      throw new IllegalArgumentException("must be at most 366 days: " + Quoted.text(text));
    }
    return duration;
  }

  /** Formats a duration in the largest unit that represents its milliseconds exactly. */
  public static String of(Duration duration) {
    long millis = duration.toMillis();
    if (millis == 0 || millis % 1000 != 0) {
      return millis + "ms";
    }
    if (millis % 3_600_000 == 0) {
      return millis / 3_600_000 + "h";
    }
    return millis % 60_000 == 0 ? millis / 60_000 + "m" : millis / 1000 + "s";
  }
}
