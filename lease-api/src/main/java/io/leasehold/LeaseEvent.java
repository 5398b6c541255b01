package io.leasehold;

import org.jspecify.annotations.Nullable;

/**
 * A change to a lease, or its state at the start of a watch.
 *
 * @param kind the event type
 * @param name the lease name
 * @param owner the new or current holder, or the former holder if a grant ended; null for {@link
 *     Kind#FREE}
 * @param node that holder's process; null for {@link Kind#FREE}
 * @param fencingToken the grant's token; 0 for {@link Kind#FREE}
 * @param value the grant's {@linkplain LeaseSettings#withValue value} for {@link Kind#CURRENT} and
 *     {@link Kind#GRANTED}; otherwise empty
 */
public record LeaseEvent(
    Kind kind,
    String name,
    @Nullable String owner,
    @Nullable String node,
    long fencingToken,
    String value) {

  /** The event type. */
  public enum Kind {
    /** The lease was held when the watch started or resumed. */
    CURRENT,
    /** The lease was free when the watch started or resumed. */
    FREE,
    /** Granted to a new holder. */
    GRANTED,
    /** Free because its holder released it. */
    RELEASED,
    /** Free because its TTL has ended: it was not renewed in time, or was revoked or timed. */
    EXPIRED,
    /** Taken over by another holder, whose {@link #GRANTED} event follows. */
    TAKEN_OVER,
    /**
     * Revoked by an operator. After {@link LeaseInspector#revokeUnsafely} the lease is free
     * immediately. Otherwise {@link #RELEASED} or {@link #EXPIRED} follows, with the same token,
     * when it becomes free.
     */
    REVOKED
  }
}
