package io.leasehold.store.folder;

import java.time.Clock;
import java.time.Duration;

/**
 * Where a cluster's tokens begin: at the second of its first grant, shifted, so that those of a
 * cluster that takes the place of an older one are greater (CORRECTNESS.md, P6). No cluster grants
 * as many in a second as lie between two bases.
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
   * @param age the time known to have passed since that token was read
   */
  static long above(long lastToken, Duration age, Clock wallClock) {
    return Math.max(lastToken + after(age.toSeconds()), at(wallClock)) + after(MARGIN.toSeconds());
  }

  /** Returns more than all that is granted in so many seconds. */
  private static long after(long seconds) {
    return Math.max(0, Math.min(seconds, SECONDS_MAX)) << BITS;
  }
}
