package io.leasehold.internal.provider;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Acquires a lease, and lists leases as of its grant or later. An inspector implements this if it
 * can do both in one round trip. Thread-safe.
 */
public interface AcquireAndList {

  /**
   * The two steps of one call.
   *
   * @param granted the result of {@link Lease#acquire(Duration)}
   * @param listing supplies the page; call it only after {@code granted} has completed normally
   */
  record Calls(
      CompletionStage<Boolean> granted, Supplier<CompletionStage<List<LeaseStatus>>> listing) {}

  /**
   * Takes the arguments of {@link Lease#acquire(Duration)} and {@link LeaseInspector#listPrefix}.
   */
  Calls start(Lease lease, Duration maxWait, String prefix, String after, int limit);

  /** Returns whether the provider's latest read has failed, so that the next may time out too. */
  default boolean hasReadFailed() {
    return false;
  }

  /** Returns the fastest implementation for an inspector. */
  static AcquireAndList of(LeaseInspector inspector) {
    return inspector instanceof AcquireAndList combined ? combined : inTurn(inspector);
  }

  /** Returns an implementation that sends the listing after the grant. */
  static AcquireAndList inTurn(LeaseInspector inspector) {
    return (lease, maxWait, prefix, after, limit) ->
        new Calls(lease.acquire(maxWait), () -> inspector.listPrefix(prefix, after, limit));
  }
}
