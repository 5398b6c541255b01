package io.leasehold.store.member.expiry;

import java.time.Duration;

/**
 * Adapts the size of expiry batches to their duration, because other sessions wait behind each one.
 * Cold code or a busy machine makes a batch many times slower. Not thread-safe.
 */
final class ExpiryBatchSize {

  static final int MIN = 32;
  private static final int MAX = 500;

  /**
   * How much longer than the fastest batch a batch may take before the size is halved. The fastest
   * batch approximates the disk and network latency.
   */
  private static final Duration BUDGET = Duration.ofMillis(30);

  private int size = MIN;
  private long fastestNanos = Long.MAX_VALUE;

  int get() {
    return size;
  }

  void completed(long tookNanos) {
    fastestNanos = Math.min(fastestNanos, tookNanos);
    boolean fast = tookNanos - fastestNanos <= BUDGET.toNanos();
    size = fast ? Math.min(MAX, size + MIN) : Math.max(MIN, size / 2);
  }

  /** Makes the next mass expiry start with a small batch. */
  void reset() {
    size = MIN;
    fastestNanos = Long.MAX_VALUE;
  }
}
