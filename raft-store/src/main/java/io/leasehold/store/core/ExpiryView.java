package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** A consistent view of the table for {@link Expiry}. */
public interface ExpiryView {

  /** Returns the store-wide counters. */
  StoreState state();

  /** Returns all sessions. */
  List<Session> sessions();

  /** Returns up to {@code limit} claims of a session with at most this TTL, shortest first. */
  List<Claim> claimsUpTo(SessionId session, long ttlNanos, int limit);

  /** Returns the leases that are revoked but not yet free. */
  List<Revoked> revoked();

  /** A revoked grant and the lease time at which it expires. */
  record Revoked(Claim claim, long expiryNanos) {
    public Revoked {
      requireNonNull(claim, "claim");
    }
  }
}
