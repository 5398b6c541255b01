package io.leasehold.bench.compare;

import java.util.Locale;

/**
 * An operation whose latency {@link RoundTrips} measures. Its client uses the leader by default.
 */
enum LatencyRow {
  ACQUIRE,
  READ,
  READ_LOCK,
  WRITE_LOCK,
  PERMIT,
  /** Acquires of 40 clients of one follower, which pause between their cycles. */
  FOLLOWER_40,
  /** A new client's connection and first acquire, in a running JVM. */
  CONNECT,
  /** The mean cycle of 64 callers that never pause. Their eight clients choose their members. */
  REMOTE_64,
  /** 50 renewals a second over HTTP. */
  HTTP_RENEWAL;

  boolean isRecipe() {
    return this == READ_LOCK || this == WRITE_LOCK || this == PERMIT;
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
