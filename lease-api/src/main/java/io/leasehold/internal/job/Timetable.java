package io.leasehold.internal.job;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The times of a job's ticks, in whole milliseconds. A calendar only looks ahead, so the searches
 * derive everything from {@link #after}. Any method may call application code, and throw a {@link
 * FailedException}.
 */
@FunctionalInterface
public interface Timetable {

  /** Follows the last tick of a schedule that ends. */
  Instant NEVER = Instant.MAX;

  /** Stands in a record for a tick that the calendar has failed to compute. It is never due. */
  Instant UNKNOWN = NEVER.minusSeconds(1);

  /** The beginning of the year 10000. No tick is further from 1970, so that a record fits. */
  Instant END = Instant.ofEpochSecond(253_402_300_800L);

  /** A calendar has thrown, which has been logged. */
  final class FailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public FailedException(Throwable cause) {
      super(null, cause); // The default message would call the application's toString().
    }
  }

  /** Returns the first tick after a time, or {@link #NEVER}. */
  Instant after(Instant time);

  /**
   * Like {@link #after}, for a tick that the job does not need yet. If a calendar cannot compute
   * it, this returns {@link #NEVER}, and nothing has failed.
   */
  default Instant peekAfter(Instant time) {
    return after(time);
  }

  /** Returns the zone in which the ticks have their dates. */
  default ZoneId zone() {
    return ZoneOffset.UTC;
  }

  default boolean hasTick(Instant time) {
    return after(time.minusMillis(1)).equals(time);
  }

  /** Counts the ticks after one time and until another, inclusive. May stop at the limit. */
  default long count(Instant from, Instant until, long limit) {
    long count = 0;
    for (Instant tick = from; count < limit; count++) {
      tick = after(tick);
      if (tick.isAfter(until)) {
        break;
      }
    }
    return count;
  }

  /**
   * Returns the earliest of the last {@code n} ticks from {@code first} until a time, inclusive.
   * Bisects, so that a long outage of a dense calendar needs few calls.
   */
  default Instant earliestOfLast(int n, Instant first, Instant until) {
    long later = count(first, until, 2L * n);
    if (later < 2L * n) {
      Instant tick = first;
      for (; later >= n; later--) {
        tick = after(tick);
      }
      return tick;
    }
    long enough = first.toEpochMilli(); // n ticks follow this time
    long tooFew = until.toEpochMilli();
    while (tooFew - enough > 1) {
      long middle = enough + (tooFew - enough) / 2;
      if (count(Instant.ofEpochMilli(middle), until, n) < n) {
        tooFew = middle;
      } else {
        enough = middle;
      }
    }
    return after(Instant.ofEpochMilli(enough));
  }
}
