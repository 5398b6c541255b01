package io.leasehold.singleton;

import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One scheduled time of a job. It is open, and so may be claimed, from then until it {@link
 * #closes}.
 *
 * @param following the time of the next tick, or {@link #NEVER}
 */
record Tick(Instant time, Instant following) {

  static final Instant NEVER = Instant.MAX;

  /** Keeps a tick within the 24 h of its claim, however long the gap is. */
  static final Duration LATENESS_MAX = Duration.ofHours(1);

  /** Returns how late a claim may be requested, given the gap to the next tick. */
  static Duration latenessFor(Duration gap) {
    return gap.compareTo(LATENESS_MAX.multipliedBy(2)) < 0 ? gap.dividedBy(2) : LATENESS_MAX;
  }

  Duration lateness() {
    return latenessFor(Duration.between(time, following));
  }

  Instant closes() {
    return time.plus(lateness());
  }

  /** Returns the time from which even a granted claim no longer permits the start. */
  Instant startDeadline() {
    return closes().plus(Ticks.CLAIM_ALLOWANCE);
  }

  /** Returns the time of this tick or the following one, whichever is next. */
  Optional<Instant> nextAfter(Instant now) {
    return Stream.of(time, following)
        .filter(it -> it.isAfter(now) && !it.equals(NEVER))
        .findFirst();
  }
}
