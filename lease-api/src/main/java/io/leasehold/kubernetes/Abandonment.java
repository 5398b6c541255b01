package io.leasehold.kubernetes;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Recognizes a lease that expired before this process began to observe it, so that a single attempt
 * can take it over. The API server's clock decides, and this process's clock must agree, so one
 * wrong clock cannot end a live holder's lease. Thread-safe.
 *
 * @param wallClock this process's clock
 */
record Abandonment(InstantSource wallClock) {

  /** Covers a step of the server's clock, several servers, and its times' whole seconds. */
  static final Duration MARGIN = Duration.ofSeconds(30);

  /**
   * Ignores later forward steps of the wall clock. One step can move the API server's clock too, as
   * on a shared host, and a waiter would then replace a live holder at its next poll.
   */
  static Abandonment startingNow(InstantSource wallClock, Ticker ticker) {
    long startNanos = ticker.nanos();
    Instant start = wallClock.instant();
    return new Abandonment(() ->
        Collections.min(
            List.of(wallClock.instant(), start.plusNanos(ticker.nanos() - startNanos))));
  }

  /**
   * Returns whether the object has not changed for its TTL plus the margin.
   *
   * @param serverTime is called only if this process's clock shows that age, since it is a request
   */
  boolean isAbandoned(LeaseObject.State found, Supplier<Optional<Instant>> serverTime) {
    Duration ageMin = found.ttl().plus(MARGIN);
    Optional<Instant> now = Optional.of(wallClock.instant());
    return hasPassed(ageMin, found.renewTime(), now)
        && hasPassed(ageMin, found.changeTime(), now)
        && hasPassed(ageMin, found.changeTime(), serverTime.get());
  }

  private static boolean hasPassed(Duration time, Optional<Instant> from, Optional<Instant> to) {
    return from.isPresent()
        && to.isPresent()
        && Duration.between(from.get(), to.get()).compareTo(time) >= 0;
  }
}
