package io.leasehold.store.member.port.admission;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Says when a member's requests are late, and whether its ports turn callers away. Thread-safe. */
public final class Overload {

  private static final long LATE_NANOS_MIN = Duration.ofMillis(300).toNanos();

  /** Longer than a client's pause, so that the state does not flap. */
  static final Duration LASTS = Duration.ofSeconds(10);

  private final Supplier<Duration> commitTime;
  private final Ticker ticker;
  private volatile long turnedAwayNanos;

  /**
   * @param commitTime the longest that the network and the disks take for a commit, without
   *     queueing
   */
  public Overload(Supplier<Duration> commitTime, Ticker ticker) {
    this.commitTime = commitTime;
    this.ticker = ticker;
    this.turnedAwayNanos = ticker.nanos() - LASTS.toNanos();
  }

  Throttle newThrottle(int unitsMax) {
    return new Throttle(unitsMax, this, ticker);
  }

  /** Allows for the commit that is in progress, and the request's own. */
  long lateAfterNanos() {
    return LATE_NANOS_MIN + 2 * commitTime.get().toNanos();
  }

  /** Returns how many times more work a distant cluster, or a slow disk, needs in progress. */
  long distanceFactor() {
    return Math.max(1, commitTime.get().toMillis() / 100);
  }

  void turnedAway() {
    turnedAwayNanos = ticker.nanos();
  }

  /** Whether a port has recently rejected a request because others were late. */
  public boolean isActive() {
    return ticker.nanos() - turnedAwayNanos < LASTS.toNanos();
  }

  public Optional<String> warning() {
    return isActive()
        ? Optional.of(
            "this member is overloaded, and rejects acquires so that renewals stay on time: give the members more CPU, or start fewer clients at once (docs/scaling.md, Fleets)")
        : Optional.empty();
  }
}
