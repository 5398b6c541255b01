package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.TimedLease;
import io.leasehold.time.Ticks;

/** The timed leases with which an owner claims its ticks. */
record TickClaims(LeaseProvider provider, String owner) {

  /** Returns a handle for a claim. No request is sent. */
  TimedLease named(String name) {
    return provider
        .timedLease(name, Ticks.claimOwner(owner))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "A periodic singleton needs timed leases, which %s lacks; use the Raft or in-memory provider, and forward timedLease in a decorator"
                        .formatted(provider.getClass().getName())));
  }
}
