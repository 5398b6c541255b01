package io.leasehold.internal.job;

import static java.time.temporal.TemporalAdjusters.previousOrSame;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.random.RandomGenerator;

/**
 * A schedule with one tick per period of the calendar.
 *
 * @param day the number of days from a period's start to its tick
 */
record CalendarTimes(Frequency frequency, int day, LocalTime time, ZoneId zone)
    implements Timetable {

  enum Frequency {
    DAILY(1),
    WEEKDAYS(1),
    WEEKLY(7),
    MONTHLY(28),
    QUARTERLY(90);

    /** Every period has at least these days. */
    final int days;

    Frequency(int days) {
      this.days = days;
    }

    /** Returns the first day of a date's period. A weekend belongs to its Friday. */
    LocalDate periodOf(LocalDate date) {
      return switch (this) {
        case DAILY -> date;
        case WEEKDAYS -> date.minusDays(Math.max(0, date.getDayOfWeek().getValue() - 5));
        case WEEKLY -> date.with(previousOrSame(DayOfWeek.MONDAY));
        case MONTHLY -> date.withDayOfMonth(1);
        case QUARTERLY -> date.withDayOfMonth(1).with(date.getMonth().firstMonthOfQuarter());
      };
    }

    LocalDate periodAfter(LocalDate period) {
      return switch (this) {
        case DAILY, WEEKLY -> period.plusDays(days);
        case WEEKDAYS -> period.plusDays(period.getDayOfWeek() == DayOfWeek.FRIDAY ? 3 : 1);
        case MONTHLY -> period.plusMonths(1);
        case QUARTERLY -> period.plusMonths(3);
      };
    }
  }

  static CalendarTimes random(Frequency frequency, ZoneId zone, RandomGenerator random) {
    LocalTime time = LocalTime.of(random.nextInt(24), 30 * random.nextInt(2));
    return new CalendarTimes(frequency, random.nextInt(frequency.days), time, zone);
  }

  CalendarTimes in(ZoneId other) {
    return new CalendarTimes(frequency, day, time, other);
  }

  /** Returns the key under which a task with this schedule does a tick's work. */
  LocalDate periodOf(Instant tick) {
    return frequency.periodOf(LocalDate.ofInstant(tick, zone));
  }

  Instant tickOf(LocalDate period) {
    return ZonedDateTime.of(period.plusDays(day), time, zone).toInstant();
  }

  @Override
  public Instant after(Instant from) {
    LocalDate period = periodOf(from);
    while (!tickOf(period).isAfter(from)) {
      period = frequency.periodAfter(period);
    }
    return tickOf(period);
  }
}
