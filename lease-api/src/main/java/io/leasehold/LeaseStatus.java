package io.leasehold;

import java.time.Duration;

/**
 * The state of a lease in the store.
 *
 * @param name the lease name
 * @param owner the holder's owner name
 * @param node the holder's process
 * @param fencingToken the grant's token
 * @param ttl the grant's TTL
 * @param remaining the time until expiry unless renewed, by the store's clock, which stalls without
 *     a leader
 * @param waiters the number of queued waiters
 * @param revoked whether the lease is revoked and awaits the holder's acknowledgement
 * @param value the grant's {@linkplain LeaseSettings#withValue value}; empty if it has none
 */
public record LeaseStatus(
    String name,
    String owner,
    String node,
    long fencingToken,
    Duration ttl,
    Duration remaining,
    int waiters,
    boolean revoked,
    String value) {}
