package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

import io.leasehold.store.TableDigest;

/**
 * A replica's digest after one log entry.
 *
 * @param leaseTimeNanos the replicated clock at that index
 * @param lastToken the highest fencing token granted up to that index
 * @param sha256 the hash of the whole lease table
 */
public record DigestView(
    String node, long index, long leaseTimeNanos, long lastToken, String sha256) {

  public DigestView {
    requireNonNull(sha256, "sha256");
  }

  /** Converts the library's digest. */
  public static DigestView of(String node, TableDigest digest) {
    return new DigestView(
        node, digest.index(), digest.leaseTimeNanos(), digest.lastToken(), digest.sha256());
  }
}
