package io.leasehold.harness.chaos;

import java.time.Duration;

/**
 * Decides when the latency of new JVMs has settled: once it has met its target for a while, or has
 * stopped falling. Not thread-safe.
 */
final class WarmUp {

  /** The longest warm-up. */
  static final Duration LIMIT = Duration.ofMinutes(2);

  private static final Duration ON_TARGET = Duration.ofSeconds(3);
  private static final Duration WITHOUT_PROGRESS = Duration.ofSeconds(10);

  /** A latency is progress if it is below this share of the last one that was. */
  private static final double PROGRESS = 0.8;

  /** Further above the target, the machine is still overloaded, however steady the latency is. */
  private static final Duration EXCESS_MAX = Duration.ofMillis(250);

  private final Duration target;
  private long lowestNanos = Long.MAX_VALUE;
  private Duration progressAt = Duration.ZERO;
  private Duration offTargetAt = Duration.ZERO;

  WarmUp(Duration target) {
    this.target = target;
  }

  /** Takes the latency at a time since the start of the warm-up, and returns whether it settled. */
  boolean hasSettled(Duration at, Duration latency) {
    if (latency.toNanos() < PROGRESS * lowestNanos) {
      lowestNanos = latency.toNanos();
      progressAt = at;
    }
    if (latency.compareTo(target) > 0) {
      offTargetAt = at;
    }
    return at.minus(offTargetAt).compareTo(ON_TARGET) >= 0
        || (at.minus(progressAt).compareTo(WITHOUT_PROGRESS) >= 0
            && latency.minus(target).compareTo(EXCESS_MAX) <= 0);
  }
}
