package io.leasehold.internal.provider;

import io.leasehold.internal.provider.SuspendDetector.Suspend;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * Measures suspends by the wall clock, as on macOS. A forward step of that clock also counts as
 * one, which can only end a grant early. Each reading is compared with the previous one, so drift
 * does not add up, and a backward step does not hide a later suspend.
 */
final class WallClockGauge implements SuspendDetector.Gauge {

  /** Above the usual corrections of a time service, and below any real sleep. */
  private static final Duration TOLERANCE = Duration.ofMillis(500);

  private final InstantSource wallClock;
  private final Ticker monotonic;
  private Reading previous;

  /** The wall clock's time, between two readings of the monotonic clock. */
  private record Reading(long beforeNanos, Instant time, long afterNanos) {}

  WallClockGauge(InstantSource wallClock, Ticker monotonic) {
    this.wallClock = wallClock;
    this.monotonic = monotonic;
    this.previous = new Reading(monotonic.nanos(), wallClock.instant(), monotonic.nanos());
  }

  @Override
  public void check(Consumer<Suspend> onSuspend) {
    Reading now = new Reading(monotonic.nanos(), wallClock.instant(), monotonic.nanos());
    // The outer readings, so that a pause between two of them cannot cause a false alarm.
    Duration gap =
        Duration.between(previous.time(), now.time())
            .minusNanos(now.afterNanos() - previous.beforeNanos());
    if (gap.compareTo(TOLERANCE) > 0) {
      onSuspend.accept(
          new Suspend(
              gap,
              "The machine slept for " + gap.toMillis() + " ms, or its clock was set forward"));
    }
    previous = now;
  }
}
