package io.leasehold.singleton.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.ZoneOffset.UTC;

import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.stream.Stream;
import org.springframework.scheduling.support.CronExpression;

/** A simulated job's schedule, whose ticks the checks compute without the library. */
sealed interface Schedule {

  Instant after(Instant time);

  Duration shortestGap();

  Duration longestGap();

  /** Sets this schedule. A calendar runs the action before each computation. */
  Singleton.Builder applyTo(Singleton.Builder job, Runnable beforeCalendar);

  default boolean hasTick(Instant time) {
    return after(time.minusMillis(1)).equals(time);
  }

  default ZoneId zone() {
    return UTC;
  }

  /** Returns whether a task would key its work by the date. */
  default boolean hasDates() {
    return shortestGap().compareTo(ofHours(23)) >= 0;
  }

  default LocalDate dateOf(Instant time) {
    return LocalDate.ofInstant(time, zone());
  }

  /** Returns the first tick of any date after that of a time. */
  default Instant afterDateOf(Instant time) {
    return after(dateOf(time).plusDays(1).atStartOfDay(zone()).toInstant().minusMillis(1));
  }

  record Every(Duration period, Duration offset, boolean asCalendar) implements Schedule {

    @Override
    public Instant after(Instant time) {
      long millis = time.toEpochMilli();
      return Instant.ofEpochMilli(
          millis
              + period.toMillis()
              - Math.floorMod(millis - offset.toMillis(), period.toMillis()));
    }

    @Override
    public Duration shortestGap() {
      return period;
    }

    @Override
    public Duration longestGap() {
      return period;
    }

    @Override
    public Singleton.Builder applyTo(Singleton.Builder job, Runnable beforeCalendar) {
      return asCalendar ? calendar(job, beforeCalendar, this) : job.every(period, offset);
    }
  }

  record Daily(LocalTime time, ZoneId zone) implements Schedule {

    @Override
    public Instant after(Instant from) {
      return Stream.iterate(LocalDate.ofInstant(from, zone).minusDays(1), day -> day.plusDays(1))
          .map(day -> ZonedDateTime.of(day, time, zone).toInstant())
          .filter(from::isBefore)
          .findFirst()
          .orElseThrow();
    }

    @Override
    public Duration shortestGap() {
      return ofHours(23);
    }

    @Override
    public Duration longestGap() {
      return ofHours(25);
    }

    @Override
    public Singleton.Builder applyTo(Singleton.Builder job, Runnable beforeCalendar) {
      return job.daily(time, zone);
    }
  }

  /** Two ticks an hour, five minutes apart. */
  record Uneven() implements Schedule {
    private static final CronExpression CRON = CronExpression.parse("0 15,20 * * * *");

    @Override
    public Instant after(Instant time) {
      return CRON.next(time.atZone(UTC)).toInstant();
    }

    @Override
    public Duration shortestGap() {
      return ofMinutes(5);
    }

    @Override
    public Duration longestGap() {
      return ofMinutes(55);
    }

    @Override
    public Singleton.Builder applyTo(Singleton.Builder job, Runnable beforeCalendar) {
      return calendar(job, beforeCalendar, this);
    }
  }

  private static Singleton.Builder calendar(
      Singleton.Builder job, Runnable before, Schedule ticks) {
    return job.calendar(
        UTC,
        time -> {
          before.run();
          return ticks.after(time.toInstant()).atZone(UTC);
        });
  }
}
