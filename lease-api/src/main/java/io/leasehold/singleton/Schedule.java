package io.leasehold.singleton;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.time.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;

/** When a periodic singleton may claim its ticks, and where. */
record Schedule(Ticks ticks, InstantSource clock, LeaseProvider provider, LeaseSettings settings) {

  /** Keeps a tick within the 24 h of its claim, however long the period is. */
  private static final Duration LATENESS_MAX = Duration.ofHours(1);

  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(5);

  /** Returns the time after a tick in which its claim may be requested. */
  Duration lateness() {
    return Collections.min(List.of(ticks.period().dividedBy(2), LATENESS_MAX));
  }

  /** A refused claim is tried again too, because its holder releases it if it cannot use it. */
  Duration delayAfterRefusal() {
    return lateness().dividedBy(10);
  }

  Duration delayAfterFailure() {
    return Collections.min(List.of(delayAfterRefusal(), RETRY_DELAY_MAX));
  }

  /** Returns the latest tick for which it is too late to request a claim. */
  long lastClosed(Instant now) {
    return ticks.at(now.minus(lateness()));
  }

  /** Returns whether a claim that has been granted by now still permits its tick to start. */
  boolean permitsStart(long tick) {
    return tick > lastClosed(clock.instant().minus(Ticks.GRACE));
  }

  /** Returns a handle for a tick's claim. No request is sent. */
  TimedLease claim(long tick) {
    return provider
        .timedLease(ticks.claimName(tick), Ticks.claimOwner(settings.owner()))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "A periodic singleton needs timed leases, which %s lacks; use the Raft or in-memory provider, and forward timedLease in a decorator"
                        .formatted(provider.getClass().getName())));
  }
}
