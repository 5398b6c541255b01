package io.leasehold.raft.internal.session;

import io.leasehold.LeaseLimits;
import io.leasehold.store.core.SessionId;

/**
 * One session of this node, and the moment from which all its holds count their deadlines: when the
 * call of the last acknowledged batch was first handed over (CORRECTNESS.md, P7). The moment is
 * moved on the strand and read anywhere.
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

  /**
   * Forgets when it was renewed, as the time since then is not known: until the next renewal no
   * hold of its is alive.
   */
  void distrust(long nowNanos) {
    renewedNanos = nowNanos - LeaseLimits.TTL_MAX.toNanos();
  }

  public void renewed(long firstSentNanos) {
    if (firstSentNanos - renewedNanos > 0) {
      renewedNanos = firstSentNanos;
    }
  }
}
