package io.leasehold.raft.internal.session;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * How a node behaves as a holder.
 *
 * @param margin the part of a ttl that a holder gives up early, for clocks of different rates
 * @param requestTimeout how long a call may go unanswered before its caller is told so
 * @param sessionTtl how long the store remembers a session that holds nothing and is silent
 * @param closeTimeout how long a shutdown waits for the store
 * @param callsMax how many commands may wait to be sent before acquires are refused
 * @param batchSize the most commands in a batch, and the most rows in a page read from the replica
 */
public record ClientSettings(
    double margin,
    Duration requestTimeout,
    Duration sessionTtl,
    Duration closeTimeout,
    int callsMax,
    int batchSize) {

  /** Large enough to amortize a log entry, small enough not to delay other sessions. */
  public static final int BATCH_SIZE = 500;

  public ClientSettings(
      double margin,
      Duration requestTimeout,
      Duration sessionTtl,
      Duration closeTimeout,
      int callsMax) {
    this(margin, requestTimeout, sessionTtl, closeTimeout, callsMax, BATCH_SIZE);
  }

  public ClientSettings {
    requireNonNull(requestTimeout, "requestTimeout");
    requireNonNull(sessionTtl, "sessionTtl");
    requireNonNull(closeTimeout, "closeTimeout");
  }

  /** The most claims of a session that is listed or closed by a single command. */
  int smallSessionMax() {
    return 2 * batchSize;
  }

  /**
   * How long a hold may be believed in after a renewal: its ttl less the margin for clocks of
   * different rates.
   */
  public long validityNanos(Duration ttl) {
    return (long) (ttl.toNanos() * (1 - margin));
  }
}
