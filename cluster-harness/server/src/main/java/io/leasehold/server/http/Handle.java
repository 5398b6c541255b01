package io.leasehold.server.http;

import io.leasehold.Lease;
import io.leasehold.Subscription;
import io.leasehold.raft.internal.lease.ExternalHolder;
import java.util.Optional;

/** This node's state for one lease name and owner. Confined to the event loop. */
final class Handle {

  /** The lease, with the settings of the latest acquire. */
  volatile Lease lease;

  /** The subscription to the lease's losses, which is closed when this handle is dropped. */
  final Subscription losses;

  /** The lease's place in its identity's usage, which is closed likewise. */
  final Subscription counted;

  /** The number of pending acquires and releases. */
  int requests;

  /** The fencing token with which an acquire has responded, or 0 once that grant has ended. */
  long reportedToken;

  /** The latest {@link Exchange#arrival} of the acquires that have started. */
  long lastAcquire;

  /** The number of callers' releases that have started. */
  long releases;

  /** The number of successful acquires. */
  long grants;

  /** Whether the previous sweep found the lease not held. */
  boolean wasUnheld;

  private final Optional<String> identity;
  private boolean expiresOnShutdown;

  Handle(Lease lease, Subscription losses, Subscription counted, Optional<String> identity) {
    this.lease = lease;
    this.losses = losses;
    this.counted = counted;
    this.identity = identity;
  }

  /** Two identities never share a grant, even if they choose the same owner. */
  boolean isOpenTo(HttpCaller caller) {
    return caller.identity().isEmpty() || caller.identity().equals(identity);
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
