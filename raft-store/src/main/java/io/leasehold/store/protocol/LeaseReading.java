package io.leasehold.store.protocol;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.core.HeldLease;
import java.util.List;

/**
 * A lease read from a replica's table.
 *
 * @param remainingNanos lease time until expiry; zero if it is due
 * @param waiters the length of the queue, even if {@code lease} omits the queue
 */
public record LeaseReading(HeldLease lease, long remainingNanos, int waiters) {

  public LeaseReading {
    requireNonNull(lease, "lease");
  }

  /** Creates the reading of a lease that includes its queue. */
  public LeaseReading(HeldLease lease, long remainingNanos) {
    this(lease, remainingNanos, lease.queue().size());
  }

  /** Returns a copy with only the number of waiters, whose size does not depend on the queue. */
  public LeaseReading withoutQueue() {
    return lease.queue().isEmpty()
        ? this
        : new LeaseReading(lease.withQueue(List.of()), remainingNanos, waiters);
  }
}
