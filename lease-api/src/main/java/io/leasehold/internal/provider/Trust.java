package io.leasehold.internal.provider;

import io.leasehold.LeaseSettings;

/**
 * Computes a grant's local validity, which is less than the TTL so that the holder gives up first.
 */
public final class Trust {

  /**
   * The safety margin is the TTL divided by this. A fifth suffices if the holder's clock runs up to
   * 11 % slow while the store's runs up to 11 % fast.
   */
  private static final int MARGIN_DIVISOR = 5;

  private Trust() {}

  /**
   * Returns a grant's validity in nanoseconds, counted from when the last acknowledged request was
   * first sent.
   */
  public static long nanosOf(LeaseSettings settings) {
    long ttlNanos = settings.ttl().toNanos();
    return ttlNanos - ttlNanos / MARGIN_DIVISOR;
  }
}
