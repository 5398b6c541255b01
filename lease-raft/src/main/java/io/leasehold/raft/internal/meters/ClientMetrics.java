package io.leasehold.raft.internal.meters;

import io.leasehold.LeaseLost;

/** Records client metrics. Methods must not block, and may be called on any thread unless noted. */
public interface ClientMetrics {

  /** Measures nothing. */
  ClientMetrics NONE = new ClientMetrics() {};

  /** The outcome of an acquire call. */
  enum AcquireOutcome {
    ACQUIRED,
    /** Another owner held the lease. */
    REFUSED,
    /** The call failed without effect. */
    UNAVAILABLE,
    /** The call failed and may have had an effect. */
    INDETERMINATE,
    /** The caller cancelled. */
    CANCELLED
  }

  /** The outcome of a release call. */
  enum ReleaseOutcome {
    RELEASED,
    /** The lease was not held. */
    NOT_HELD,
    INDETERMINATE
  }

  /** The outcome of a batch. Every batch is a renewal. */
  enum RenewalOutcome {
    ACKNOWLEDGED,
    /** Applied without moving deadlines, because the digests differed or the clock stalled. */
    UNCONFIRMED,
    /** The session had ended. */
    SESSION_LOST,
    /** The store refused the whole batch because of a limit. */
    REFUSED,
    /** The batch never reached the log; its commands are requeued. */
    REJECTED
  }

  /** The reason for retrying a batch. */
  enum AttemptFailure {
    FAILED,
    /** The attempt timed out. */
    UNANSWERED
  }

  /** The limit that rejected a call. */
  enum Limit {
    /** This node: too many unsent commands. */
    NODE,
    /** The store: too many waiters, leases or sessions. */
    STORE
  }

  /** The reason for restarting a watch. */
  enum Reread {
    /** The observer fell behind. */
    BEHIND,
    /** The leader has sent this member a snapshot. */
    REPLACED
  }

  /** Records an acquire call; {@code queued} is whether the caller was willing to wait. */
  default void acquireEnded(String lease, boolean queued, AcquireOutcome outcome, long nanos) {}

  /** Records a release call. */
  default void releaseEnded(String lease, ReleaseOutcome outcome, long nanos) {}

  /** Records a batch's outcome and the time since its first send. On the strand. */
  default void renewalEnded(RenewalOutcome outcome, long nanos) {}

  /**
   * Records a renewal. On the strand.
   *
   * @param leftNanos the time that was left to the nearest deadline
   * @param validityNanos the validity period of that grant
   */
  default void deadlineMoved(long leftNanos, long validityNanos) {}

  /** Counts a failed attempt. On the strand. */
  default void attemptFailed(AttemptFailure cause) {}

  /** Records the size of a batch. On the strand. */
  default void batchSent(int commands) {}

  /** Sets the number of held leases. On the strand. */
  default void held(int leases) {}

  /** Sets the number of queued owners. On the strand. */
  default void waiting(int owners) {}

  /** Sets the number of unsent commands. On the strand. */
  default void unsent(int commands) {}

  /** Counts a lost lease. */
  default void lost(String lease, LeaseLost.Reason reason) {}

  /** Counts a hand-over to a local waiter. On the strand. */
  default void handedOver(String lease) {}

  /** Counts a call rejected by a limit. On the strand. */
  default void limitReached(Limit limit) {}

  /** Counts the restart of a watch. On the strand. */
  default void reread(Reread cause) {}
}
