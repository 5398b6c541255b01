package io.leasehold.harness.http;

import io.leasehold.Lease;
import io.leasehold.Subscription;
import io.leasehold.raft.internal.lease.ExternalHolder;

/** This node's state for one lease name and owner. Confined to the event loop. */
final class Handle {

  /** The lease, with the settings of the latest acquire. */
  Lease lease;

  /** The subscription to the lease's losses, which is closed when this handle is dropped. */
  final Subscription losses;

  /** The number of pending acquires and releases. */
  int requests;

  /** The fencing token that a client has received, or 0 if there is none. */
  long reportedToken;

  /** The number of successful acquires. */
  long grants;

  /** Whether the previous sweep found the lease not held. */
  boolean wasUnheld;

  private boolean expiresOnShutdown;

  Handle(Lease lease, Subscription losses) {
    this.lease = lease;
    this.losses = losses;
  }

  /**
   * Prepares an acquire. Callers with the same owner share the grant, so a shutdown releases the
   * lease only if all of them asked for {@code releaseOnShutdown}.
   */
  void protect(boolean releaseOnShutdown) {
    expiresOnShutdown |= !releaseOnShutdown;
    ExternalHolder.protect(lease, expiresOnShutdown);
  }

  /**
   * Returns whether this handle can be dropped. It is kept for a lost grant that the store still
   * has, so that the caller can release it.
   */
  boolean isIdle() {
    return requests == 0 && reportedToken == 0 && !ExternalHolder.awaitsRelease(lease);
  }
}
