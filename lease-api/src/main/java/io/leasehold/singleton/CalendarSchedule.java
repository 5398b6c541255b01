package io.leasehold.singleton;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.time.Periodic;
import io.leasehold.internal.time.Ticks;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of a {@link CalendarRule}. It keeps the current tick, so that it calls the rule once
 * per tick. Only the first call, a failure and a step of the clock need a search.
 */
final class CalendarSchedule implements Schedule {

  private final CalendarRule rule;
  private final Ticks seconds;
  private final Guarantee guarantee;
  private final TickLog log;

  private volatile @Nullable Tick tick;
  private volatile boolean failing;

  /** No tick before {@link #tick} is open from this time on. */
  private Instant validFrom = Instant.MAX;

  private long failedSecond;
  private boolean endLogged;

  /**
   * @param seconds the job's ticks with a period of one second, which name the claims
   */
  CalendarSchedule(CalendarRule rule, Ticks seconds, Guarantee guarantee, TickLog log) {
    this.rule = rule;
    this.seconds = seconds;
    this.guarantee = guarantee;
    this.log = log;
  }

  @Override
  public synchronized @Nullable Tick current(Instant now) {
    if (failing && now.getEpochSecond() == failedSecond) {
      return null;
    }
    try {
      advance(now);
      failing = false;
    } catch (Throwable failure) { // application code
      if (!failing) {
        log.calendarFailed(failure);
      }
      failing = true;
      failedSecond = now.getEpochSecond();
      return null;
    }
    Tick found = tick;
    if (!endLogged && (found == null || found.following().equals(Tick.NEVER))) {
      endLogged = true;
      log.calendarEnded(found == null ? now : found.time());
    }
    return found;
  }

  private void advance(Instant now) {
    Tick known = tick;
    boolean farBehind =
        known != null && known.following().isBefore(now.minus(guarantee.latenessMax()));
    if (failing || now.isBefore(validFrom) || farBehind) {
      known = search(now);
      tick = known;
      validFrom = now;
    }
    while (known != null && !now.isBefore(known.closes())) {
      Instant closed = known.closes();
      known = tickAt(known.following());
      tick = known;
      validFrom = closed;
    }
  }

  /**
   * Returns a tick that is not after the current one. The rule only looks ahead, but a past tick
   * that runs at most once is open only if it is nearer than the next one.
   */
  private @Nullable Tick search(Instant now) {
    if (guarantee == Guarantee.AT_LEAST_ONCE) {
      return searchBack(now);
    }
    Duration ahead = Duration.between(now, rule.after(now));
    return tickAt(rule.after(now.minus(Collections.min(List.of(ahead, guarantee.latenessMax())))));
  }

  /** Looks back in doubling steps, so that a dense calendar needs few calls. */
  private @Nullable Tick searchBack(Instant now) {
    Duration limit = guarantee.latenessMax();
    for (Duration back = Duration.ofSeconds(1); back.compareTo(limit) < 0; back = back.plus(back)) {
      Instant found = rule.after(now.minus(back));
      if (!found.isAfter(now)) {
        return tickAt(found);
      }
    }
    return tickAt(rule.after(now.minus(limit)));
  }

  private @Nullable Tick tickAt(Instant time) {
    return time.equals(Tick.NEVER) ? null : new Tick(time, rule.after(time), guarantee);
  }

  @Override
  public synchronized @Nullable Tick find(Instant time) {
    Tick found = search(time);
    while (found != null && !time.isBefore(found.closes())) {
      found = tickAt(found.following());
    }
    return found;
  }

  @Override
  public synchronized Tick tickOfClaim(long number) {
    return requireNonNull(tickAt(seconds.timeOf(number)));
  }

  @Override
  public Optional<Instant> nextAfter(Instant now) {
    return Optional.ofNullable(tick).flatMap(known -> known.nextAfter(now));
  }

  @Override
  public String claimName(Tick claimed) {
    return seconds.claimName(seconds.at(claimed.time()));
  }

  @Override
  public Duration claimDuration(Tick claimed, Instant now) {
    Instant end =
        Collections.min(List.of(claimed.following(), claimed.time().plus(guarantee.latenessMax())));
    return Ticks.claimDuration(end.plus(Ticks.CLAIM_ALLOWANCE), now);
  }

  @Override
  public synchronized boolean explainsClaim(
      long number, Duration duration, Instant earliest, Instant latest) {
    Instant time = seconds.timeOf(number);
    return !time.isBefore(earliest)
        && !time.isAfter(latest)
        && rule.after(time.minusSeconds(1)).equals(time);
  }

  @Override
  public boolean isFailing() {
    return failing;
  }

  @Override
  public Timer.Cancellable follow(Timer timer, InstantSource clock, Duration checkInterval) {
    Follower follower = new Follower(timer, clock, checkInterval);
    follower.checks.start();
    follower.wakeAfter(Duration.ZERO);
    return follower;
  }

  /** Advances the schedule when a tick closes. The periodic check notices steps of the clock. */
  private final class Follower implements Timer.Cancellable {
    private final Timer timer;
    private final InstantSource clock;
    private final Periodic checks;
    private Timer.Cancellable alarm = () -> {};
    private boolean cancelled;

    Follower(Timer timer, InstantSource clock, Duration checkInterval) {
      this.timer = timer;
      this.clock = clock;
      this.checks = new Periodic(timer, checkInterval, this::wake);
    }

    private void wake() {
      Tick found = current(clock.instant());
      wakeAfter(untilChange(found, clock.instant()));
    }

    private synchronized void wakeAfter(Duration delay) {
      alarm.cancel();
      if (!cancelled) {
        alarm = timer.schedule(delay, this::wake);
      }
    }

    @Override
    public synchronized void cancel() {
      cancelled = true;
      checks.cancel();
      alarm.cancel();
    }
  }
}
