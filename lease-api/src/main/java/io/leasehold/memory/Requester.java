package io.leasehold.memory;

/**
 * A holder or waiter as recorded in the store. Immutable.
 *
 * @param session the client's session
 * @param owner the owner name
 * @param ttlNanos the time from the session's last renewal to this claim's expiry
 * @param acquisitionId identifies the acquire within its session; strictly increasing
 * @param value the grant's value, or empty
 */
record Requester(Session session, String owner, long ttlNanos, long acquisitionId, String value) {

  boolean isOfSameHolderAs(Requester other) {
    return session == other.session && owner.equals(other.owner);
  }

  boolean is(Session itsSession, long itsAcquisitionId) {
    return session == itsSession && acquisitionId == itsAcquisitionId;
  }

  long expiryNanos() {
    return session.expiryNanos(ttlNanos);
  }

  boolean livesAt(long nowNanos) {
    return nowNanos - expiryNanos() < 0;
  }
}
