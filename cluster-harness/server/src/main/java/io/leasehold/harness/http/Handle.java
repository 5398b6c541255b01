package io.leasehold.harness.http;

import io.leasehold.Lease;
import io.leasehold.Subscription;

/** This node's state for one lease name and owner. Confined to the event loop. */
final class Handle {

  /** The lease, with the settings of the latest acquire. */
  Lease lease;

  /** Closed when this handle is dropped. */
  final Subscription losses;

  /** The number of pending acquires and releases. */
  int requests;

  /** The fencing token that a client has received, or 0 if there is none. */
  long reportedToken;

  /** The number of successful acquires. */
  long grants;

  /** Whether the previous sweep found the lease not held. */
  boolean wasUnheld;

  Handle(Lease lease, Subscription losses) {
    this.lease = lease;
    this.losses = losses;
  }

  boolean isIdle() {
    return requests == 0 && reportedToken == 0;
  }
}
