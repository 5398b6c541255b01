package io.leasehold.holder;

import io.leasehold.Internal;
import io.leasehold.LeaseSettings;

/**
 * Computes a grant's local validity, which is less than the TTL so that the holder gives up first.
 *
 * @hidden
 */
@Internal
public final class Trust {

  /**
   * The safety margin is the TTL divided by this. A fifth covers clock rates that differ by 11 %.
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
