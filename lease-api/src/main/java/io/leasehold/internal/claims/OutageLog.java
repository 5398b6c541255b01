package io.leasehold.internal.claims;

import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Logs failures that are retried in the background, with one warning per outage regardless of the
 * number of leases. Guarded by the client's lock.
 */
final class OutageLog {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(StoreLeases.class);

  /** An outage has ended when no request has failed for this long. */
  private static final Duration QUIET_PERIOD = Duration.ofMinutes(1);

  private final Ticker ticker;
  private long outageEndNanos;

  OutageLog(Ticker ticker) {
    this.ticker = ticker;
    this.outageEndNanos = ticker.nanos();
  }

  void failed(String operation, String lease, Throwable failure) {
    long nowNanos = ticker.nanos();
    boolean first = nowNanos - outageEndNanos >= 0;
    outageEndNanos = nowNanos + QUIET_PERIOD.toNanos();
    String message = "Cannot " + operation + " lease " + Quoted.text(lease) + ", retrying";
    if (first) {
      LOGGER.log(System.Logger.Level.WARNING, message + ": " + describe(failure));
    }
    LOGGER.log(System.Logger.Level.DEBUG, message, failure);
  }

  /** Describes a failure in one line. */
  static String describe(Throwable failure) {
    String message = failure.getMessage();
    return Quoted.line(message == null ? failure.toString() : message);
  }
}
