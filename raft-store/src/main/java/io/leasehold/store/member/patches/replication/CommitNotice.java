package io.leasehold.store.member.patches.replication;

import java.time.Duration;

/**
 * Decides when one follower needs a heartbeat to learn of a commit. A deferred notice is dropped if
 * an append carries the commit index first, so a busy log needs no extra messages. Thread-safe.
 */
final class CommitNotice {

  /**
   * How long a deferred notice waits for an append. This limits the resulting heartbeats to 100 a
   * second.
   */
  static final Duration DEFERRAL = Duration.ofMillis(10);

  private long urgent = -1;
  private long deferred = -1;
  private long sent = -1;
  private long dueNanos;

  CommitNotice(long nowNanos) {
    dueNanos = nowNanos;
  }

  synchronized void requestNow(long index) {
    urgent = Math.max(urgent, index);
  }

  /** Returns whether the appender must be woken to read {@link #waitNanos} again. */
  synchronized boolean requestSoon(long index, long nowNanos) {
    boolean wasWaiting = deferred > sent;
    deferred = index;
    if (wasWaiting) {
      return false;
    }
    boolean hasTimeout = dueNanos - nowNanos > 0;
    dueNanos = nowNanos + DEFERRAL.toNanos();
    return !hasTimeout;
  }

  /** Records the commit index that a request conveys. */
  synchronized void sent(long index) {
    sent = Math.max(sent, index);
  }

  /** Whether the follower may be waiting for a commit index that it has not been sent. */
  synchronized boolean isUrgent() {
    return urgent > sent;
  }

  synchronized boolean isDue(long nowNanos) {
    return isUrgent() || (deferred > sent && nowNanos - dueNanos >= 0);
  }

  /**
   * Returns whether a heartbeat is due, and if so counts it as sent. It is not repeated for a
   * lagging follower, which learns the commit index from later appends.
   */
  synchronized boolean take(long nowNanos) {
    boolean due = isDue(nowNanos);
    if (due) {
      sent = Math.max(urgent, deferred);
    }
    return due;
  }

  /**
   * Returns the time until the deferral ends, or {@link Long#MAX_VALUE} once it has. The timeout
   * keeps running after a notice is dropped, so that the next notice need not wake the appender.
   */
  synchronized long waitNanos(long nowNanos) {
    return dueNanos - nowNanos > 0 ? dueNanos - nowNanos : Long.MAX_VALUE;
  }
}
