package io.leasehold.singleton;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The ticks of a job, and their claims. Thread-safe. */
interface Schedule {

  /**
   * Returns the earliest tick that has not closed, which may be in the future. Returns null if the
   * schedule has ended or {@linkplain #isFailing is failing}. May call application code.
   */
  @Nullable Tick current(Instant now);

  /** Like {@link #current}, for any time, and without an effect. Throws if the calendar does. */
  @Nullable Tick find(Instant time);

  /** Returns the tick of a claim that this schedule explains. May call application code. */
  Tick tickOfClaim(long number);

  /** Returns the next scheduled time, without calling application code. */
  Optional<Instant> nextAfter(Instant now);

  String claimName(Tick tick);

  /**
   * Returns a duration that outlasts the tick's {@link Tick#startDeadline} on every clock. For
   * {@link ScheduleChange}, it also lasts until the following tick or for an hour, whichever is
   * shorter.
   */
  Duration claimDuration(Tick tick, Instant now);

  /**
   * Returns whether this schedule could have made a claim, for a tick between about these times.
   * May call application code.
   */
  boolean explainsClaim(long number, Duration duration, Instant earliest, Instant latest);

  /** Returns whether the latest attempt to compute a tick has failed. */
  default boolean isFailing() {
    return false;
  }

  /** Keeps {@link #nextAfter} up to date, also without the lease, until the result is cancelled. */
  default Timer.Cancellable follow(Timer timer, InstantSource clock, Duration checkInterval) {
    return () -> {};
  }

  /** Returns the time until {@link #current}, which has returned this tick, opens or changes. */
  default Duration untilChange(@Nullable Tick tick, Instant now) {
    Duration longest = Duration.ofDays(1); // Timers count in nanoseconds, which can overflow.
    if (tick == null) {
      return isFailing() ? Duration.ofSeconds(1) : longest;
    }
    Instant change = now.isBefore(tick.time()) ? tick.time() : tick.closes();
    return Collections.min(List.of(Duration.between(now, change), longest));
  }
}
