package io.leasehold.kubernetes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.text.DurationFormat;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Warns when a caller does not get a lease whose holder seems to have left long ago, because the
 * API server did not confirm the {@link Abandonment}. Thread-safe.
 */
final class AbandonedLeaseLog {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(KubernetesLeases.class);

  /** Beyond the TTL. Leaves room for a moderate difference between the clocks. */
  private static final Duration AGE_MIN = Abandonment.MARGIN.multipliedBy(2);

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Ticker ticker;
  private final InstantSource wallClock;

  @GuardedBy("this")
  private long nextWarningNanos;

  AbandonedLeaseLog(Ticker ticker, InstantSource wallClock) {
    this.ticker = ticker;
    this.wallClock = wallClock;
    this.nextWarningNanos = ticker.nanos();
  }

  void refused(String lease, LeaseObject.State found) {
    Instant now = wallClock.instant();
    Duration age = Duration.between(found.renewTime().orElse(now), now);
    Duration ttl = found.ttl();
    if (!ttl.isZero() && age.compareTo(ttl.plus(AGE_MIN)) > 0 && takeTurn()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          ("Lease %s was not acquired, although its renewTime is %s old, with a TTL of %s: the API"
                  + " server did not confirm that holder %s is gone. Synchronize the clocks, and"
                  + " allow dry-run updates and managedFields on leases; or call acquire(maxWait)"
                  + " with twice the TTL. See docs/integrations.md")
              .formatted(
                  Quoted.text(lease),
                  DurationFormat.rounded(age),
                  DurationFormat.rounded(ttl),
                  Quoted.text(found.holder().orElse(""))));
    }
  }

  private synchronized boolean takeTurn() {
    long nowNanos = ticker.nanos();
    if (nowNanos - nextWarningNanos < 0) {
      return false;
    }
    nextWarningNanos = nowNanos + INTERVAL.toNanos();
    return true;
  }
}
