package io.leasehold.singleton;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** A retry interval with up to 20 % jitter in either direction. */
final class RetryDelay {

  private static final double JITTER = 0.2;

  /** Prevents overflow, since timers count in nanoseconds. */
  private static final Duration INTERVAL_MAX = Duration.ofDays(36_500);

  /**
   * The extra delay after access is denied. It is long because an operator has to grant the right,
   * and finite so that the application then needs no restart.
   */
  private static final Duration DENIAL_PAUSE = Duration.ofMinutes(1);

  private final Duration interval;
  private final RandomGenerator random;

  RetryDelay(Duration interval, RandomGenerator random) {
    this.interval = interval.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : interval;
    this.random = random;
  }

  Duration next() {
    double factor = 1 - JITTER + 2 * JITTER * random.nextDouble();
    return Duration.ofNanos((long) (interval.toNanos() * factor));
  }

  Duration afterDenial() {
    return DENIAL_PAUSE.plus(next());
  }
}
