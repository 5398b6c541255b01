package io.leasehold.internal.time;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseLimits;
import io.leasehold.internal.text.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * The numbers of a period's ticks, and the claims that {@code run --once-per} makes. Immutable.
 *
 * <p>A tick's number is the wall clock in milliseconds since 1970, minus the offset, divided by the
 * period. Its claim is the timed lease {@code NAME/tick/NUMBER}. Both are a format that releases
 * share.
 *
 * <p>An instance starts a tick only if it has acquired the claim, and its clock is
 * <em>afterwards</em> still within {@link #CLAIM_ALLOWANCE} of the period's end. A claim outlasts
 * that time on every clock, so a second grant of it comes too late to start the tick.
 */
public final class Ticks {

  /** The time that a claim may take, if it is requested at the last moment. */
  public static final Duration CLAIM_ALLOWANCE = Duration.ofSeconds(30);

  /** Allows each wall clock an error of 30 s in either direction. */
  private static final Duration CLOCK_ALLOWANCE = Duration.ofMinutes(1);

  private static final Duration PERIOD_MIN = Duration.ofSeconds(1);

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration PERIOD_MAX = Duration.ofDays(36_500);

  private static final String OWNER_MARK = "#tick";
  private static final String INFIX = "/tick/";
  private static final Pattern SUFFIX = Pattern.compile(INFIX + "-?\\d+$");
  private static final int DIGITS_MAX = 11;

  /** The maximum length of a job's name, in UTF-8 bytes. */
  public static final int NAME_BYTES_MAX = LeaseLimits.NAME_BYTES_MAX - INFIX.length() - DIGITS_MAX;

  private final String name;
  private final long periodMillis;
  private final long offsetMillis;

  /**
   * Creates the schedule of the job with this lease name.
   *
   * @throws InvalidLeaseArgumentException if an argument is outside its limits
   */
  public Ticks(String name, Duration period, Duration offset) {
    if (period.compareTo(PERIOD_MIN) < 0 || period.compareTo(PERIOD_MAX) > 0) {
      throw new InvalidLeaseArgumentException(
          "period", "must be between 1 s and 100 years: " + DurationText.of(period));
    }
    if (offset.isNegative() || offset.compareTo(period) >= 0) {
      throw new InvalidLeaseArgumentException(
          "offset",
          "must be at least zero, and less than the period of %s: %s"
              .formatted(DurationText.of(period), DurationText.of(offset)));
    }
    int bytes = name.getBytes(UTF_8).length;
    if (bytes > NAME_BYTES_MAX) {
      throw new InvalidLeaseArgumentException(
          "name",
          "must have at most %s bytes of UTF-8, to leave room for %sNUMBER: has %s bytes"
              .formatted(NAME_BYTES_MAX, INFIX, bytes));
    }
    this.name = name;
    this.periodMillis = period.toMillis();
    this.offsetMillis = offset.toMillis();
  }

  /** Marks the owner of a claim, which tells it from an application's own timed lease. */
  public static String claimOwner(String owner) {
    return owner + OWNER_MARK;
  }

  /** Returns whether a timed lease is the claim of a tick. */
  public static boolean isClaim(String timedLease, String owner) {
    return owner.contains(OWNER_MARK) && SUFFIX.matcher(timedLease).find();
  }

  /** Returns one name for all claims of a job, and the name of any other timed lease. */
  public static String meterTag(String timedLease, String owner) {
    return isClaim(timedLease, owner)
        ? SUFFIX.matcher(timedLease).replaceFirst("/tick")
        : timedLease;
  }

  public Duration period() {
    return Duration.ofMillis(periodMillis);
  }

  /** Returns the number of the latest tick that is not after this time. */
  public long at(Instant time) {
    return Math.floorDiv(time.toEpochMilli() - offsetMillis, periodMillis);
  }

  public Instant timeOf(long tick) {
    return Instant.ofEpochMilli(tick * periodMillis + offsetMillis);
  }

  public String claimName(long tick) {
    return name + INFIX + tick;
  }

  /** Returns the time from which no instance may start the tick. */
  public Instant deadline(long tick) {
    return timeOf(tick + 1).plus(CLAIM_ALLOWANCE);
  }

  /**
   * Returns the duration of a claim that is requested before the {@link #deadline}. It includes an
   * eighth for a fast clock in the store, and is capped at the 24 h of any timed lease.
   */
  public Duration claimDuration(long tick, Instant now) {
    Duration needed = Duration.between(now, deadline(tick)).plus(CLOCK_ALLOWANCE);
    Duration withDrift = needed.plus(needed.dividedBy(8));
    return withDrift.compareTo(LeaseLimits.TTL_MAX) < 0 ? withDrift : LeaseLimits.TTL_MAX;
  }
}
