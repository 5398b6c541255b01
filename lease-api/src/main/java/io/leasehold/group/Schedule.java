package io.leasehold.group;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.job.CalendarRule;
import io.leasehold.internal.time.Ticks;
import io.leasehold.singleton.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The ticks of one key of a {@link JobGroup}. Immutable. */
public final class Schedule {

  /** One more than the future ticks that a running job has computed. */
  private static final int TICKS_COMPARED = 3;

  private final Duration period;
  private final Duration offset;
  private final @Nullable CalendarRule calendar;

  private Schedule(Duration period, Duration offset, @Nullable CalendarRule calendar) {
    this.period = period;
    this.offset = offset;
    this.calendar = calendar;
  }

  /** Returns the ticks of {@link Singleton.Builder#every(Duration)}. */
  public static Schedule every(Duration period) {
    return every(period, Duration.ZERO);
  }

  /** Returns the ticks of {@link Singleton.Builder#every(Duration, Duration)}. */
  public static Schedule every(Duration period, Duration offset) {
    var unusedAfterItsChecks =
        new Ticks("", requireNonNull(period, "period"), requireNonNull(offset, "offset"));
    return new Schedule(period, offset, null);
  }

  /** Returns the ticks of {@link Singleton.Builder#daily}. */
  public static Schedule daily(LocalTime time, ZoneId zone) {
    return of(CalendarRule.daily(requireNonNull(time, "time"), requireNonNull(zone, "zone")));
  }

  /** Returns the ticks of {@link Singleton.Builder#calendar}, whose rules apply. */
  public static Schedule calendar(ZoneId zone, UnaryOperator<ZonedDateTime> next) {
    return of(new CalendarRule(requireNonNull(zone, "zone"), requireNonNull(next, "next")));
  }

  private static Schedule of(CalendarRule calendar) {
    return new Schedule(Duration.ZERO, Duration.ZERO, calendar);
  }

  /** Throws if a job could not follow this schedule. */
  void check(Instant now) {
    if (calendar != null) {
      calendar.check(now);
      var _ = calendar.ticksAfter(now, TICKS_COMPARED);
    }
  }

  /**
   * Returns whether a running job can change to this schedule without noticing. Functions cannot be
   * compared, so two calendars need only agree on the ticks that the job may have computed.
   */
  boolean continues(Schedule earlier, Instant now) {
    try {
      return outlook(now).equals(earlier.outlook(now));
    } catch (Throwable ofApplicationCode) {
      return false; // If this schedule has thrown, its check reports that.
    }
  }

  private List<Object> outlook(Instant now) {
    return calendar == null
        ? List.of(period, offset)
        : List.of(calendar.zone(), calendar.ticksAfter(now, TICKS_COMPARED));
  }

  /**
   * @param latest this schedule, or the latest one that {@link #continues} it
   */
  Singleton.Builder applyTo(Singleton.Builder job, Supplier<Schedule> latest) {
    return calendar == null
        ? job.every(period, offset)
        : job.calendar(
            calendar.zone(), time -> requireNonNull(latest.get().calendar).next().apply(time));
  }
}
