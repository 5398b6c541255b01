package io.leasehold.raft.internal.remote;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The delays of failure detection and reconnects, in ticks of an eighth of the renewal interval.
 *
 * <p>With default settings, a lease is lost about 11 ticks after its renewal was due. A client with
 * a short TTL therefore fails over in time, and one with a long TTL waits for an election to end.
 * Confined to the strand.
 */
final class FailoverTiming {

  private static final long TICK_NANOS_MIN = 40_000_000L;
  private static final long TICK_NANOS_MAX = 400_000_000L;
  private static final int BACKOFF_TICKS_MAX = 5;
  private static final int SPREAD_TICKS_MAX = 16;

  private final RandomGenerator random;
  private long tickNanos = TICK_NANOS_MAX;

  FailoverTiming(RandomGenerator random) {
    this.random = random;
  }

  void setRenewalInterval(long nanos) {
    tickNanos = Math.max(TICK_NANOS_MIN, Math.min(TICK_NANOS_MAX, nanos / 8));
  }

  long tickNanos() {
    return tickNanos;
  }

  Duration ticks(int count) {
    return Duration.ofNanos(count * tickNanos);
  }

  /** Returns a random pause within a member's reconnect spread. */
  Duration spread(int millis) {
    return Duration.ofNanos(
        random.nextLong(Math.min(SPREAD_TICKS_MAX * tickNanos, millis * 1_000_000L)));
  }

  /**
   * Like {@link #backoff}, with a limit of 16 ticks after the first round and 64 from the third.
   */
  Duration crowdBackoff(int earlierRounds) {
    if (earlierRounds == 0) {
      return backoff(0);
    }
    long limit = (SPREAD_TICKS_MAX * tickNanos) << Math.min(earlierRounds - 1, 2);
    return Duration.ofNanos(random.nextLong(limit / 2, limit));
  }

  /** Returns a random pause below a limit that starts at half a tick and doubles each round. */
  Duration backoff(int earlierRounds) {
    long limit =
        Math.min(BACKOFF_TICKS_MAX * tickNanos, (tickNanos / 2) << Math.min(earlierRounds, 4));
    return Duration.ofNanos(random.nextLong(earlierRounds == 0 ? 0 : limit / 2, limit));
  }
}
