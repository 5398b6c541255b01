package io.leasehold.store.member.storage.backup;

import java.time.Clock;
import java.time.Duration;

/**
 * Derives a cluster's first fencing token from the second of its first grant, so that a replacement
 * cluster issues greater tokens (correctness.md, P6). No cluster reaches 2^20 grants per second.
 */
public final class TokenBase {

  private static final int BITS = 20;
  private static final long SECONDS_MAX = 1L << 32;

  /** Allows for clock skew between the machines of the old and the new cluster. */
  private static final Duration MARGIN = Duration.ofDays(1);

  private TokenBase() {}

  public static long at(Clock wallClock) {
    return after(wallClock.instant().getEpochSecond());
  }

  /**
   * Returns a floor above all tokens of a cluster that is being replaced. The base of the current
   * time covers data that is older than it seems, such as that of a long partitioned member.
   *
   * @param lastToken the greatest token known of that cluster
   * @param age the time since a fixed point in that data's past. A restored cluster's tokens are
   *     ahead of the clock, so if it is replaced twice from the same data, only the greater age
   *     makes the second floor higher than the first
   */
  static long above(long lastToken, Duration age, Clock wallClock) {
    return Math.max(lastToken + after(age.toSeconds()), at(wallClock)) + after(MARGIN.toSeconds());
  }

  /** Returns an upper bound on the tokens granted in this time. */
  private static long after(long seconds) {
    return Math.clamp(seconds, 0, SECONDS_MAX) << BITS;
  }
}
