package io.leasehold.store.member.peers;

import io.leasehold.internal.text.DurationText;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Detects local pauses, so that peers are not reported unresponsive for time this node was paused.
 * The node's timer calls {@link #tick} several times a second; the other methods are thread-safe.
 */
public final class PauseDetector {

  private static final QueuedLogger LOG = QueuedLogger.of(PauseDetector.class);

  /**
   * The time between ticks that counts as a pause. Longer than scheduling delays on a busy machine.
   */
  static final Duration BREAK = Duration.ofSeconds(2);

  private final String node;
  private final Ticker ticker;
  private boolean hasTicked;

  /** Whether a round has ended on time while leases were in use. Earlier rounds load classes. */
  private boolean hasStarted;

  private long tickedNanos;
  private volatile long sinceNanos;

  public PauseDetector(String node, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
    this.tickedNanos = ticker.nanos();
    this.sinceNanos = tickedNanos;
  }

  /**
   * Records a round of the timer.
   *
   * @param leasesInUse whether this member knows a leader, and the store has a lease
   */
  public void tick(boolean leasesInUse) {
    long now = ticker.nanos();
    Duration elapsed = hasTicked ? Duration.ofNanos(now - tickedNanos) : Duration.ZERO;
    boolean paused = elapsed.compareTo(BREAK) >= 0;
    hasStarted |= hasTicked && !paused && leasesInUse;
    hasTicked = true; // a slow startup is not a pause
    tickedNanos = now;
    if (paused) {
      sinceNanos = now;
    }
    if (paused && hasStarted) {
      LOG.warn(
          "node {}: process or disk stalled for {}; leases whose deadline passed are lost",
          node,
          DurationText.of(Duration.ofMillis(elapsed.toMillis())));
    }
  }

  /** Returns the time since the last pause. */
  public Duration lasts() {
    return Duration.ofNanos(ticker.nanos() - sinceNanos);
  }

  /** Returns the time since the given instant or the last pause, whichever is later. */
  public Duration timeSince(long nanos) {
    return Duration.ofNanos(ticker.nanos() - Math.max(nanos, sinceNanos));
  }
}
