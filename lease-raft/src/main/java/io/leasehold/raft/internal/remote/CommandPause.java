package io.leasehold.raft.internal.remote;

import io.leasehold.time.Ticker;
import java.util.random.RandomGenerator;

/**
 * How long a client's commands wait after an overloaded member has rejected them. Not thread-safe.
 *
 * <p>The pause follows a rejection with {@code back_off}, or any busy rejection in a large fleet.
 * Renewals, reads and the releases of held leases are still sent, but the releases of lost leases
 * wait. A close or a reconciliation ends the pause.
 */
final class CommandPause {

  private static final long FIRST_NANOS = 100_000_000L;

  /** With longer pauses, a few unlucky clients would wait while the others are served. */
  private static final long DOUBLED_NANOS_MAX = 1_000_000_000L;

  private static final long SPREAD_NANOS_MAX = 8_000_000_000L;

  private final Ticker ticker;
  private final RandomGenerator random;
  private long lengthNanos;
  private long endNanos;

  CommandPause(Ticker ticker, RandomGenerator random) {
    this.ticker = ticker;
    this.random = random;
    this.endNanos = ticker.nanos();
  }

  /**
   * Starts a pause. Its length doubles with each rejection, for few clients with large batches, and
   * is at least half of the spread, for many clients.
   */
  void rejected(long spreadNanos) {
    if (nanosLeft() == 0) {
      lengthNanos = Math.clamp(2 * lengthNanos, FIRST_NANOS, DOUBLED_NANOS_MAX);
      long nanos = Math.max(lengthNanos, Math.min(spreadNanos / 2, SPREAD_NANOS_MAX));
      endNanos = ticker.nanos() + random.nextLong(nanos / 2, nanos);
    }
  }

  /** Notes that the member has committed commands, or that the client has changed members. */
  void end() {
    lengthNanos /= 4;
    endNanos = ticker.nanos();
  }

  long nanosLeft() {
    return Math.max(0, endNanos - ticker.nanos());
  }
}
