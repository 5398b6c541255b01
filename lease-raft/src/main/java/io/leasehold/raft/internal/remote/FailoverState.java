package io.leasehold.raft.internal.remote;

/** A remote client's relation to its member; failover.md draws the transitions. */
enum FailoverState {
  /** No member has responded yet. */
  STARTING,
  /** The member serves the client, which only opens a standby. */
  SERVED,
  /** The member commits batches, but the client wants another one. */
  MOVING,
  /** A batch is overdue, but the member commits those of many other clients. */
  SLOW,
  /** A batch is overdue, but a majority responds: a healthy quorum would include one of them. */
  AWAITING_QUORUM,
  /** The client is not served, and another member may serve it. */
  FAILING_OVER,
  /** The same, shortly before a deadline. */
  NEAR_DEADLINE,
  /** The deadline has passed, or the client has waited long without one. */
  OUTAGE;

  /** Whether a handshake could help. Otherwise it would only slow the cluster further. */
  boolean opensConnections() {
    return this != SLOW && this != AWAITING_QUORUM;
  }
}
