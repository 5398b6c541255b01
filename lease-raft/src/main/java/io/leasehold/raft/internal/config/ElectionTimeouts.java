package io.leasehold.raft.internal.config;

import java.time.Duration;

/** Derives an election timeout that the properties leave out. */
public final class ElectionTimeouts {

  private static final Duration LEAST = Duration.ofSeconds(1);
  private static final Duration MOST = Duration.ofMinutes(1);

  private ElectionTimeouts() {}

  /** Returns twice the minimum, but at least one second and at most one minute. */
  public static Duration defaultMax(Duration min) {
    if (min.compareTo(MOST.dividedBy(2)) > 0) {
      return MOST;
    }
    return min.compareTo(LEAST.dividedBy(2)) < 0 ? LEAST : min.multipliedBy(2);
  }
}
