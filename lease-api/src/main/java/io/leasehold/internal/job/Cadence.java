package io.leasehold.internal.job;

import static java.time.temporal.TemporalAdjusters.previousOrSame;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How often a schedule ticks, and so by which part of the calendar a task would key its work. That
 * <em>period</em> is the date, ISO week, month, quarter or year that matches the shortest gap. A
 * schedule with several ticks a day has none.
 */
record Cadence(Duration shortestGap, ZoneId zone) {

  /** Enough to see past a weekend. */
  private static final int GAPS = 7;

  /** The gap of a schedule whose first tick is its last. */
  private static final Duration NO_GAP = ChronoUnit.FOREVER.getDuration();

  /** The gaps allow for daylight saving, and for rules such as the first Monday or business day. */
  private enum Unit {
    YEAR(Duration.ofDays(360), Period.ofYears(1)),
    QUARTER(Duration.ofDays(84), Period.ofMonths(3)),
    MONTH(Duration.ofDays(26), Period.ofMonths(1)),
    WEEK(Duration.ofDays(7).minusHours(1), Period.ofWeeks(1)),
    DATE(Duration.ofHours(23), Period.ofDays(1));

    private final Duration gapMin;
    private final Period length;

    Unit(Duration gapMin, Period length) {
      this.gapMin = gapMin;
      this.length = length;
    }

    LocalDate startOf(LocalDate date) {
      return switch (this) {
        case YEAR -> date.withDayOfYear(1);
        case QUARTER -> date.with(IsoFields.DAY_OF_QUARTER, 1);
        case MONTH -> date.withDayOfMonth(1);
        case WEEK -> date.with(previousOrSame(DayOfWeek.MONDAY));
        case DATE -> date;
      };
    }
  }

  /** The period of one tick, which excludes its {@code end}. */
  record CalendarPeriod(Instant start, Instant end, boolean isDate) {

    boolean contains(@Nullable Instant time) {
      return time != null && !time.isBefore(start) && time.isBefore(end);
    }
  }

  /**
   * Measures the gaps from a tick on, as far as the schedule knows them. It must know the first.
   */
  static Cadence from(Instant first, Timetable timetable) {
    Duration shortest = NO_GAP;
    Instant tick = first;
    Instant next = timetable.after(first);
    for (int gaps = 1; !next.equals(Timetable.NEVER); gaps++) {
      Duration gap = Duration.between(tick, next);
      shortest = gap.compareTo(shortest) < 0 ? gap : shortest;
      tick = next;
      next = gaps < GAPS ? timetable.peekAfter(tick) : Timetable.NEVER;
    }
    return new Cadence(shortest, timetable.zone());
  }

  Optional<CalendarPeriod> periodOf(Instant tick) {
    return Stream.of(Unit.values())
        .filter(unit -> !shortestGap.equals(NO_GAP) && shortestGap.compareTo(unit.gapMin) >= 0)
        .findFirst()
        .map(unit -> {
          LocalDate start = unit.startOf(LocalDate.ofInstant(tick, zone));
          return new CalendarPeriod(
              start.atStartOfDay(zone).toInstant(),
              start.plus(unit.length).atStartOfDay(zone).toInstant(),
              unit == Unit.DATE);
        });
  }
}
