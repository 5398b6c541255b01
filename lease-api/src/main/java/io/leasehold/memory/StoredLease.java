package io.leasehold.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * A held lease. Immutable.
 *
 * @param name the lease name
 * @param claim the holder
 * @param token the grant's fencing token
 * @param revokedUntilNanos the fixed expiry of a revoked lease
 * @param queue the waiters in FIFO order
 */
record StoredLease(
    String name,
    Requester claim,
    long token,
    OptionalLong revokedUntilNanos,
    List<Requester> queue) {

  StoredLease {
    queue = List.copyOf(queue);
  }

  long expiryNanos() {
    return revokedUntilNanos.orElseGet(claim::expiryNanos);
  }

  boolean isDueAt(long nowNanos) {
    return nowNanos - expiryNanos() >= 0;
  }

  boolean isHeldBy(Session session, long itsToken) {
    return claim.session() == session && token == itsToken;
  }

  StoredLease withQueue(List<Requester> newQueue) {
    return new StoredLease(name, claim, token, revokedUntilNanos, newQueue);
  }

  /**
   * Returns the queue without the entry of this session and owner, of which there is at most one.
   */
  List<Requester> queueWithout(Requester holder) {
    List<Requester> rest = new ArrayList<>(queue);
    rest.removeIf(waiter -> waiter.isOfSameHolderAs(holder));
    return rest;
  }

  StoredLease revokedUntil(long nanos) {
    return new StoredLease(name, claim, token, OptionalLong.of(nanos), queue);
  }
}
