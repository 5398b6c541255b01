package io.leasehold.store.member.health;

import java.time.Duration;

/**
 * Decides from a member's recent commits whether its entries queue anywhere, as they do for lack of
 * CPU time. Not thread-safe.
 *
 * <p>The estimate from round trips and syncs cannot show that alone: in a new or busy JVM, it is
 * several times the fastest commit. A shortage that delays all commits equally and within that
 * estimate is not detected.
 */
public final class CommitLatency {

  /** Starts high, so that a new leader in the same region counts as slow for about 30 commits. */
  private long meanNanos = Duration.ofMillis(250).toNanos();

  /** Rises by a thousandth with each slower commit, to follow a lasting change. */
  private long fastestNanos = meanNanos;

  public void record(long nanos) {
    meanNanos += (nanos - meanNanos) / 8;
    fastestNanos = Math.min(nanos, fastestNanos + fastestNanos / 1_000 + 1);
  }

  public long fastestNanos() {
    return fastestNanos;
  }

  /**
   * Whether neither the recent commits nor the oldest pending entry exceed the time without
   * queueing by half.
   *
   * @param explained the longest that distance and disks take for a commit
   */
  public boolean isFast(long pendingNanos, Duration explained) {
    return Math.max(meanNanos, pendingNanos) < Math.min(fastestNanos, explained.toNanos()) * 3 / 2;
  }
}
