package io.leasehold.internal.job;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The application's function from a time to the next scheduled one, in whole seconds. */
public record CalendarRule(ZoneId zone, UnaryOperator<ZonedDateTime> next) {

  private static final int LAST_NANO = 999_999_999;

  /** About 68 years. */
  private static final long LOOK_BACK_SECONDS_MAX = 1L << 31;

  /** The function has returned a time that is not after its argument. */
  private static final class NotAdvancingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    NotAdvancingException(ZonedDateTime from, ZonedDateTime result) {
      super(
          "calendar: does not advance: it returned %s for %s; return a later time"
              .formatted(result, from));
    }
  }

  /**
   * {@link ZonedDateTime#of} moves a skipped time forward, and picks the first of a repeated one.
   */
  public static CalendarRule daily(LocalTime time, ZoneId zone) {
    return new CalendarRule(
        zone,
        from ->
            // Start a day earlier, because a skipped time can move past midnight.
            Stream.iterate(from.toLocalDate().minusDays(1), date -> date.plusDays(1))
                .map(date -> ZonedDateTime.of(date, time.withNano(0), zone))
                .filter(from::isBefore)
                .findFirst()
                .orElseThrow());
  }

  /** Returns the first scheduled second after a time, or {@link Timetable#NEVER}. */
  Instant after(Instant time) {
    Instant second = time.truncatedTo(ChronoUnit.SECONDS);
    Instant result = call(second);
    // A time with a fraction can be later than the argument, and yet in the same second.
    return result.equals(second) ? call(second.plusNanos(LAST_NANO)) : result;
  }

  /** Returns the next ticks, of which any beyond the end are {@link Timetable#NEVER}. */
  public List<Instant> ticksAfter(Instant time, int count) {
    return Stream.iterate(after(time), tick -> tick.equals(Timetable.NEVER) ? tick : after(tick))
        .limit(count)
        .toList();
  }

  private Instant call(Instant time) {
    ZonedDateTime from = time.atZone(zone);
    ZonedDateTime result = next.apply(from);
    if (result == null || !result.toInstant().isBefore(Timetable.END)) {
      return Timetable.NEVER;
    }
    if (!result.isAfter(from)) {
      throw new NotAdvancingException(from, result);
    }
    return result.toInstant().truncatedTo(ChronoUnit.SECONDS);
  }

  /** Rejects a function that never had a time, or does not advance in its first two steps. */
  public void check(Instant now) {
    try {
      Instant first = after(now);
      if (!first.equals(Timetable.NEVER)) {
        var _ = after(first);
        return;
      }
      if (hadTimeBefore(now)) {
        return; // The job reports that its calendar has ended.
      }
    } catch (NotAdvancingException e) {
      throw e;
    } catch (Exception possiblyTemporary) {
      return; // The job reports it, and tries again.
    }
    throw new IllegalArgumentException(
        "calendar: has no next time after %s, and no earlier one; check that its date exists"
            .formatted(now.atZone(zone)));
  }

  /** Looks back in doubling steps, because a function may search only a limited time ahead. */
  private boolean hadTimeBefore(Instant now) {
    return LongStream.iterate(1, back -> back <= LOOK_BACK_SECONDS_MAX, back -> back * 2)
        .anyMatch(back -> !after(now.minusSeconds(back)).equals(Timetable.NEVER));
  }
}
