package io.leasehold.store;

import static java.util.Objects.requireNonNull;

/**
 * A digest of a replica's whole table. Replicas with different digests at the same index have
 * diverged; restarts and snapshots do not affect it.
 *
 * @param index the last applied log entry
 * @param leaseTimeNanos the replicated clock at that index
 * @param lastToken the greatest fencing token granted up to that index
 * @param sha256 the hexadecimal hash of all rows
 */
public record TableDigest(long index, long leaseTimeNanos, long lastToken, String sha256) {

  public TableDigest {
    requireNonNull(sha256, "sha256");
  }
}
