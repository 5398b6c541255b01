package io.leasehold.store;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.core.HeldLease;

/**
 * A lease read from a replica's table.
 *
 * @param remainingNanos lease time until expiry; zero if it is due
 */
public record LeaseReading(HeldLease lease, long remainingNanos) {

  public LeaseReading {
    requireNonNull(lease, "lease");
  }
}
