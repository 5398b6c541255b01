package io.leasehold.singleton;

import io.leasehold.internal.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One scheduled time of a job. It is open, and so may start, from then until it {@link #closes}.
 *
 * @param following the time of the next tick, or {@link #NEVER}
 */
record Tick(Instant time, Instant following, Guarantee guarantee) {

  static final Instant NEVER = Instant.MAX;

  private static final Duration RETRY_DELAY_FIRST = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(5);

  Duration lateness() {
    return guarantee.latenessFor(Duration.between(time, following));
  }

  Instant closes() {
    return time.plus(lateness());
  }

  boolean isOpen(Instant now) {
    return !now.isBefore(time) && now.isBefore(closes());
  }

  /** Returns a delay that doubles with each failure, and leaves a short tick several attempts. */
  Duration retryDelay(int failures) {
    Duration first = Collections.min(List.of(RETRY_DELAY_FIRST, lateness().dividedBy(10)));
    Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, 20));
    return Collections.min(List.of(doubled, RETRY_DELAY_MAX, lateness().dividedBy(4)));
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
