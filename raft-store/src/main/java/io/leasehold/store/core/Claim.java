package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

/**
 * An index entry from a session to a lease that it holds or waits for. A session's claims sort in
 * expiry order. A claim does not change when the waiter becomes the holder.
 *
 * @param ttlNanos the time from the session's last renewal to the claim's expiry
 * @param name the lease name
 * @param acquisitionId the id of the acquire that created the claim
 */
public record Claim(SessionId session, long ttlNanos, String name, long acquisitionId)
    implements Comparable<Claim> {

  public Claim {
    requireNonNull(session, "session");
    requireNonNull(name, "name");
  }

  @Override
  public int compareTo(Claim other) {
    int order = session.compareTo(other.session);
    if (order == 0) {
      order = Long.compare(ttlNanos, other.ttlNanos);
    }
    if (order == 0) {
      order = name.compareTo(other.name);
    }
    return order != 0 ? order : Long.compare(acquisitionId, other.acquisitionId);
  }
}
