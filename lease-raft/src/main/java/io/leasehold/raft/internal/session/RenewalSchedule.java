package io.leasehold.raft.internal.session;

import java.util.TreeMap;

/**
 * Derives the renewal interval and the attempt timeout from the shortest interval among the held
 * and requested leases. Confined to the strand.
 */
public final class RenewalSchedule {

  private static final long ATTEMPT_NANOS_MIN = 20_000_000L;
  private static final long ATTEMPT_NANOS_MAX = 500_000_000L;
  private static final int DOUBLINGS_MAX = 2;

  private final long idleIntervalNanos;
  private final TreeMap<Long, Integer> intervals = new TreeMap<>();

  /** Creates a schedule with the interval to use while no lease is held or requested. */
  public RenewalSchedule(long idleIntervalNanos) {
    this.idleIntervalNanos = idleIntervalNanos;
  }

  public void add(long intervalNanos) {
    intervals.merge(intervalNanos, 1, Integer::sum);
  }

  public void remove(long intervalNanos) {
    intervals.computeIfPresent(intervalNanos, (interval, n) -> n == 1 ? null : n - 1);
  }

  /** Whether no lease is held or requested. */
  public boolean isIdle() {
    return intervals.isEmpty();
  }

  public long intervalNanos() {
    return intervals.isEmpty()
        ? idleIntervalNanos
        : Math.min(idleIntervalNanos, intervals.firstKey());
  }

  /**
   * Returns the timeout of one attempt. An interval is at most half a TTL and the default deadline
   * is four fifths, so a third of the interval leaves time for two retries before a lease is lost.
   * Later attempts wait longer, to avoid adding load to a slow cluster.
   */
  long attemptNanos(int attempt) {
    long third = Math.min(ATTEMPT_NANOS_MAX, Math.max(ATTEMPT_NANOS_MIN, intervalNanos() / 3));
    return third << Math.min(DOUBLINGS_MAX, attempt / 3);
  }
}
