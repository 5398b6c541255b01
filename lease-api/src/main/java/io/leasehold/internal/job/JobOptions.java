package io.leasehold.internal.job;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.time.Ticks;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Collects and checks the builder's options for a scheduled job. Not thread-safe. */
public final class JobOptions {

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  /** No tick starts exactly on time. */
  private static final Duration LATENESS_MIN = Duration.ofSeconds(1);

  private final LeaseSettings settings;
  private @Nullable Ticks ticks;
  private @Nullable CalendarRule calendar;
  private @Nullable InstantSource clock;
  private @Nullable Duration timeout;
  private @Nullable Duration maxLateness;
  private boolean atLeastOnce;

  public JobOptions(LeaseSettings settings) {
    this.settings = settings;
  }

  /** Replaces an earlier period, which released programs may rely on. */
  public void every(Duration period, Duration offset) {
    if (calendar != null) {
      throw twoSchedules();
    }
    ticks = checkedTicks(period, offset);
  }

  /** Rejects a name or owner that leaves no room for the job's other leases. */
  private Ticks checkedTicks(Duration period, Duration offset) {
    var unusedAfterItsChecks = JobCleanup.ownSettings(settings, settings.name());
    return new Ticks(settings.name(), period, offset);
  }

  public void calendar(CalendarRule rule) {
    if (ticks != null) {
      throw twoSchedules();
    }
    ticks = checkedTicks(Duration.ofSeconds(1), Duration.ZERO);
    calendar = rule;
  }

  private IllegalStateException twoSchedules() {
    return new IllegalStateException(
        "Singleton %s already has a schedule; call only one of every, daily and calendar"
            .formatted(settings.name()));
  }

  public void clock(InstantSource source) {
    clock = source;
  }

  public void timeout(Duration limit) {
    if (limit == null || limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("timeout: must be positive: " + limit);
    }
    timeout = Collections.min(List.of(limit, TIMEOUT_MAX));
  }

  public void maxLateness(Duration limit) {
    if (limit == null || limit.compareTo(LATENESS_MIN) < 0) {
      throw new IllegalArgumentException("maxLateness: must be at least 1 s: " + limit);
    }
    maxLateness = Collections.min(List.of(limit, TIMEOUT_MAX));
  }

  public void atLeastOnce() {
    atLeastOnce = true;
  }

  private IllegalStateException needsSchedule(String option) {
    return new IllegalStateException(
        "%s needs a schedule, which singleton %s lacks; call every, daily or calendar"
            .formatted(option, settings.name()));
  }

  /** Returns null for a singleton without a schedule. */
  public @Nullable JobPlan plan(@Nullable Timer timer, RandomGenerator random) {
    if (ticks == null) {
      if (timeout != null) {
        throw needsSchedule("timeout");
      }
      if (atLeastOnce) {
        throw needsSchedule("atLeastOnce");
      }
      if (maxLateness != null) {
        throw needsSchedule("maxLateness");
      }
      return null;
    }

    InstantSource used = clock == null ? defaultClock(timer) : clock;
    TickLog log = new TickLog(settings.name(), atLeastOnce);
    Schedule schedule = new PeriodSchedule(ticks);
    if (calendar != null) {
      calendar.check(used.instant());
      schedule = new CalendarSchedule(calendar, log);
      var _ = schedule.follow(used.instant()); // The statistics then have a next tick.
    }
    JobRules rules = new JobRules(schedule, atLeastOnce, maxLateness, settings.owner());
    return new JobPlan(schedule, rules, used, timer, random, timeout, log);
  }

  /** Returns the wall clock of a job that sets none. */
  public static InstantSource defaultClock(@Nullable Timer timer) {
    return TimerDecorator.virtualTimeBehind(timer)
        .<InstantSource>map(time -> () -> Instant.EPOCH.plusNanos(time.nanos()))
        .orElseGet(InstantSource::system);
  }
}
