package io.leasehold.raft.internal.session;

import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.time.Ticker;
import java.util.TreeMap;

/**
 * Derives the renewal interval, the attempt timeout and the nearest deadline from the held and
 * requested leases. Confined to the strand.
 */
public final class RenewalSchedule {

  private static final long ATTEMPT_NANOS_MIN = 20_000_000L;
  private static final long ATTEMPT_NANOS_MAX = 500_000_000L;
  private static final int DOUBLINGS_MAX = 2;

  private final long idleIntervalNanos;
  private final TreeMap<Long, Integer> intervals = new TreeMap<>();
  private final TreeMap<Long, Integer> validities = new TreeMap<>();
  private final TreeMap<Long, Integer> claimValidities = new TreeMap<>();
  private long renewedNanos;

  /**
   * The nearest deadline, as computed when a lease was last added. A lease that is added after the
   * last renewal counts from its addition.
   */
  private long deadlineAtAddNanos;

  /** Creates a schedule with the interval to use while no lease is held or requested. */
  public RenewalSchedule(long idleIntervalNanos) {
    this.idleIntervalNanos = idleIntervalNanos;
  }

  /**
   * Counts a held or requested lease.
   *
   * @param validityNanos the time from a renewal to the lease's deadline
   */
  public void add(long intervalNanos, long validityNanos, long nowNanos) {
    if (isIdle()) {
      renewedNanos = nowNanos;
    }
    deadlineAtAddNanos = nowNanos + Math.min(validityNanos, nanosLeft(nowNanos));
    intervals.merge(intervalNanos, 1, Integer::sum);
    validities.merge(validityNanos, 1, Integer::sum);
  }

  public void remove(long intervalNanos, long validityNanos) {
    intervals.computeIfPresent(intervalNanos, (_, n) -> n == 1 ? null : n - 1);
    validities.computeIfPresent(validityNanos, (_, n) -> n == 1 ? null : n - 1);
  }

  /** Notes that an added lease has become, or has ceased to be, a grant or a queue position. */
  public void addClaims(long validityNanos, int change) {
    claimValidities.merge(
        validityNanos, change, (count, by) -> count + by == 0 ? null : count + by);
  }

  Transport.Deadline deadline(Ticker ticker) {
    return new Transport.Deadline() {
      @Override
      public long nanosLeft() {
        return RenewalSchedule.this.nanosLeft(ticker.nanos());
      }

      @Override
      public long claimNanosLeft() {
        long elapsed = ticker.nanos() - renewedNanos;
        Long validity = claimValidities.higherKey(elapsed);
        return validity == null ? Long.MAX_VALUE : validity - elapsed;
      }
    };
  }

  void renewed(long sentNanos) {
    renewedNanos = sentNanos;
  }

  /**
   * Returns the time until a grant or a queue position needs a renewal to survive. It paces
   * failovers only; validity is decided by each grant.
   */
  long nanosLeft(long nowNanos) {
    return isIdle()
        ? Long.MAX_VALUE
        : Math.max(
            deadlineAtAddNanos - nowNanos, validities.firstKey() - (nowNanos - renewedNanos));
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
    long third = Math.clamp(intervalNanos() / 3, ATTEMPT_NANOS_MIN, ATTEMPT_NANOS_MAX);
    return third << Math.min(DOUBLINGS_MAX, attempt / 3);
  }
}
