package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.time.Ticks;
import io.leasehold.internal.time.TimerDecorator;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects and checks the builder's options for a scheduled job. Not thread-safe. */
final class JobOptions {

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  private final LeaseSettings settings;
  private final TickClaims claims;
  private @Nullable Ticks ticks;
  private @Nullable CalendarRule calendar;
  private @Nullable InstantSource clock;
  private @Nullable Duration timeout;
  private Guarantee guarantee = Guarantee.AT_MOST_ONCE;

  JobOptions(LeaseProvider provider, LeaseSettings settings) {
    this.settings = settings;
    this.claims = new TickClaims(provider, settings.name(), settings.owner());
  }

  /** Replaces an earlier period, which released programs may rely on. */
  void every(Duration period, Duration offset) {
    if (calendar != null) {
      throw twoSchedules();
    }
    ticks = checkedTicks(period, offset);
  }

  /** Rejects a provider, name or owner that cannot claim these ticks. */
  private Ticks checkedTicks(Duration period, Duration offset) {
    Ticks chosen = new Ticks(settings.name(), period, offset);
    var unusedAfterItsChecks = claims.named(chosen.claimName(0));
    return chosen;
  }

  void calendar(CalendarRule rule) {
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

  void clock(InstantSource source) {
    clock = source;
  }

  void timeout(Duration limit) {
    if (limit == null || limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("timeout: must be positive: " + limit);
    }
    timeout = Collections.min(List.of(limit, TIMEOUT_MAX));
  }

  void atLeastOnce() {
    guarantee = Guarantee.AT_LEAST_ONCE;
  }

  private IllegalStateException needsSchedule(String option) {
    return new IllegalStateException(
        "%s needs a schedule, which singleton %s lacks; call every, daily or calendar"
            .formatted(option, settings.name()));
  }

  /** Returns null for a singleton without a schedule. */
  @Nullable JobPlan plan(@Nullable Timer timer) {
    if (ticks == null) {
      if (timeout != null) {
        throw needsSchedule("timeout");
      }
      if (guarantee == Guarantee.AT_LEAST_ONCE) {
        throw needsSchedule("atLeastOnce");
      }
      return null;
    }
    if (guarantee == Guarantee.AT_LEAST_ONCE) {
      claims.requireInspector();
    }
    InstantSource used = clock == null ? defaultClock(timer) : clock;
    TickLog log = new TickLog(settings.name(), guarantee);
    Schedule schedule = new PeriodSchedule(ticks, guarantee);
    if (calendar != null) {
      calendar.check(used.instant());
      schedule = new CalendarSchedule(calendar, ticks, guarantee, log);
      var _ = schedule.current(used.instant()); // The statistics then have a next tick.
    }
    return new JobPlan(schedule, guarantee, used, claims, timeout, log);
  }

  private static InstantSource defaultClock(@Nullable Timer timer) {
    return TimerDecorator.virtualTimeBehind(timer)
        .<InstantSource>map(time -> () -> Instant.EPOCH.plusNanos(time.nanos()))
        .orElseGet(InstantSource::system);
  }
}
