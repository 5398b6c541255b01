package io.leasehold.raft.internal.session;

import io.leasehold.LeaseLimits;
import io.leasehold.store.core.SessionId;

/**
 * An open session and its renewal time: when the last acknowledged batch was first sent
 * (correctness.md, P7). All deadlines count from that time. Written on the strand, read on any
 * thread.
 */
public final class LiveSession {

  private final SessionId id;
  private volatile long renewedNanos;

  public LiveSession(SessionId id, long renewedNanos) {
    this.id = id;
    this.renewedNanos = renewedNanos;
  }

  public SessionId id() {
    return id;
  }

  public long renewedNanos() {
    return renewedNanos;
  }

  /** Discards the renewal time, so that no grant is valid until the next renewal. */
  void distrust(long nowNanos) {
    renewedNanos = nowNanos - LeaseLimits.TTL_MAX.toNanos();
  }

  public void renewed(long firstSentNanos) {
    if (firstSentNanos - renewedNanos > 0) {
      renewedNanos = firstSentNanos;
    }
  }
}
