package io.leasehold.partition;

import java.time.Duration;

/**
 * A worker's time and the periods that it derives from its settings, all in ticks. Ticks stop while
 * this process is paused, so a local pause does not make other workers appear slow. Not
 * thread-safe.
 */
final class WorkerClock {

  private static final int TICKS_PER_TTL_MIN = 10;
  private static final int LONG_RUN_TTLS = 6;
  private static final double RETRY_JITTER_MAX = 1.2;

  /** Longer periods are clamped to this, to prevent overflow. */
  private static final Duration PERIOD_MAX = Duration.ofDays(36_500);

  final Duration tick;
  final long ttl;

  /** The longest that a healthy worker leaves a partition free: a retry delay and a TTL. */
  final long grace;

  /** A task or worker that lasts this long is not in a failure loop. */
  final long longRun;

  private long now;

  WorkerClock(Duration ttl, Duration retryInterval) {
    this.ttl = Math.max(TICKS_PER_TTL_MIN, ttl.toSeconds());
    this.tick = ttl.dividedBy(this.ttl);
    this.grace = this.ttl + (long) Math.ceil(ticks(retryInterval) * RETRY_JITTER_MAX);
    this.longRun = LONG_RUN_TTLS * this.ttl;
  }

  long ticks(Duration period) {
    return (period.compareTo(PERIOD_MAX) > 0 ? PERIOD_MAX : period).dividedBy(tick);
  }

  /** Returns the length of the nth back-off: twice the grace period, doubled up to three times. */
  long backOff(int nth) {
    return grace << Math.min(nth, 4);
  }

  void advance() {
    now++;
  }

  long now() {
    return now;
  }

  long since(long earlier) {
    return now - earlier;
  }
}
