package io.leasehold.memory;

import io.leasehold.LeaseEvent;

/**
 * A change in the store. Immutable.
 *
 * @param kind the event type
 * @param name the lease name
 * @param claim the new holder for a grant, otherwise the former holder or waiter
 * @param token the grant's token; 0 for a waiter
 * @param message a human-readable explanation
 */
record StoreEvent(Kind kind, String name, Requester claim, long token, String message) {

  enum Kind {
    GRANTED,
    RELEASED,
    EXPIRED,
    TAKEN_OVER,
    REVOKED,
    /** A waiter was removed because its session was not renewed within its TTL. */
    SKIPPED
  }

  /**
   * Converts to the public event. Not allowed for {@link Kind#SKIPPED}, which observers never see.
   */
  LeaseEvent forObservers() {
    return new LeaseEvent(
        switch (kind) {
          case GRANTED -> LeaseEvent.Kind.GRANTED;
          case RELEASED -> LeaseEvent.Kind.RELEASED;
          case EXPIRED -> LeaseEvent.Kind.EXPIRED;
          case TAKEN_OVER -> LeaseEvent.Kind.TAKEN_OVER;
          case REVOKED -> LeaseEvent.Kind.REVOKED;
          case SKIPPED -> throw new IllegalStateException("observers do not see waiters: " + this);
        },
        name,
        claim.owner(),
        claim.session().client().name(),
        token,
        kind == Kind.GRANTED ? claim.value() : "");
  }
}
