package io.leasehold.internal.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats human-readable durations: {@code 250 ms}, {@code 5 s}, {@code 24 h}. */
public final class DurationText {

  private static final int LENGTH_MAX = 100;

  private static final Pattern SPACE = Pattern.compile("[\\h\\uFEFF]");
  private static final Pattern TERM =
      Pattern.compile("(\\d+(?:\\.\\d+)?|\\.\\d+)\\h*(\\p{L}+)\\h*");

  private DurationText() {}

  /**
   * Parses a non-negative duration, ignoring case: {@code 10s}, {@code 10 seconds}, {@code 1.5s},
   * {@code 1m30s} or ISO 8601 ({@code PT10S}). The units are d, h, m, s, ms, us and ns, largest
   * first. Only {@code 0} needs no unit. The text may have at most 100 characters.
   *
   * @throws IllegalArgumentException with a message that starts "must be", to follow the name of
   *     the setting
   */
  public static Duration parse(String text) {
    String value = SPACE.matcher(text).replaceAll(" ").strip().toLowerCase(Locale.ROOT);
    if (value.isEmpty() || value.length() > LENGTH_MAX || value.contains("-")) {
      throw malformed(text);
    }
    if (value.equals("0")) {
      return Duration.ZERO;
    }
    try {
      return value.startsWith("p") ? Duration.parse(value) : sumOfTerms(value, text);
    } catch (DateTimeParseException _) {
      throw malformed(text);
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          "must be a whole number of nanoseconds, and less than 2^63 seconds: " + Quoted.text(text),
          e);
    }
  }

  /** Like {@link #parse}, for a flag: only whole milliseconds, and at most 366 days. */
  public static Duration parseMillis(String text) {
    Duration duration = parseRoundingUp(text);
    if (!duration.equals(parse(text))) {
      throw new IllegalArgumentException(
          "must be a whole number of milliseconds: " + Quoted.text(text));
    }
    return duration;
  }

  /** Like {@link #parseMillis}, but rounds a fraction of a millisecond up. */
  public static Duration parseRoundingUp(String text) {
    Duration duration = parse(text);
    if (duration.compareTo(Duration.ofDays(366)) > 0) { // Deadlines must not overflow.
      throw new IllegalArgumentException("must be at most 366 days: " + Quoted.text(text));
    }
    return Duration.ofMillis(duration.plusNanos(999_999).toMillis());
  }

  private static Duration sumOfTerms(String value, String text) {
    BigDecimal seconds = BigDecimal.ZERO;
    ChronoUnit previous = ChronoUnit.FOREVER;
    Matcher term = TERM.matcher(value);
    for (int at = 0; at < value.length(); at = term.end()) {
      if (!term.region(at, value.length()).lookingAt()) {
        throw malformed(text);
      }
      ChronoUnit unit = unit(term.group(2), text);
      if (unit.compareTo(previous) >= 0) {
        throw malformed(text); // "1m30m" is a typo, not 31 minutes
      }
      previous = unit;
      BigDecimal unitSeconds = BigDecimal.valueOf(unit.getDuration().toNanos(), 9);
      seconds = seconds.add(new BigDecimal(term.group(1)).multiply(unitSeconds));
    }
    long whole = seconds.toBigInteger().longValueExact();
    return Duration.ofSeconds(
        whole, seconds.subtract(BigDecimal.valueOf(whole)).movePointRight(9).longValueExact());
  }

  private static ChronoUnit unit(String name, String text) {
    return switch (name) {
      case "d", "day", "days" -> ChronoUnit.DAYS;
      case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
      case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
      case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
      case "ms", "msec", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
      case "us", "µs", "micros", "microsecond", "microseconds" -> ChronoUnit.MICROS;
      case "ns", "nanos", "nanosecond", "nanoseconds" -> ChronoUnit.NANOS;
      default -> throw malformed(text);
    };
  }

  /** The examples are within the limits of every setting and flag. */
  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException("must be written like 3s or 1m: " + Quoted.text(text));
  }

  /** Formats a duration exactly, in the largest unit that divides it. */
  public static String of(Duration duration) {
    return DurationFormat.exact(duration);
  }
}
