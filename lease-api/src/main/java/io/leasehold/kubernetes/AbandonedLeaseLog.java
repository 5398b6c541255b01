package io.leasehold.kubernetes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.concurrent.ShutdownSafeLogger;
import io.leasehold.text.Quoted;
import io.leasehold.text.ShortDuration;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Warns when a caller does not get a lease whose holder seems to have left long ago. The wall clock
 * decides only this warning, never an expiry. Thread-safe.
 */
final class AbandonedLeaseLog {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(KubernetesLeases.class);

  /** Leaves room for a moderate difference between the clocks. */
  private static final int TTLS_MIN = 3;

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
    if (!ttl.isZero() && age.compareTo(ttl.multipliedBy(TTLS_MIN)) > 0 && takeTurn()) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          ("Lease %s was not acquired, although its renewTime is %s old: on Kubernetes, a provider"
                  + " takes over only after it has itself seen a lease unchanged for its TTL of %s."
                  + " Unless a clock is wrong, holder %s is gone. Call acquire(maxWait) with twice"
                  + " the TTL; for ShedLock and Pekko's resolver, see docs/integrations.md")
              .formatted(
                  Quoted.text(lease),
                  ShortDuration.of(age),
                  ShortDuration.of(ttl),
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
