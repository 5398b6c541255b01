package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

/**
 * An entry in a lease's queue.
 *
 * @param holder the prospective holder
 * @param ttlNanos the requested TTL
 * @param acquisitionId the id of the queued acquire
 * @param value the value of the future grant, or empty
 */
public record Waiter(Holder holder, long ttlNanos, long acquisitionId, String value) {

  public Waiter {
    requireNonNull(holder, "holder");
    requireNonNull(value, "value");
  }

  Claim claimOn(String name) {
    return new Claim(holder.session(), ttlNanos, name, acquisitionId);
  }
}
