package io.leasehold.store.members;

import io.leasehold.time.DurationText;
import io.leasehold.time.Ticker;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Since when this node runs without a break. Who was not heard during a break may have spoken all
 * the time. The node's timer calls {@link #tick} several times a second; the rest is for any
 * thread.
 */
public final class PauseDetector {

  private static final Logger LOG = LoggerFactory.getLogger(PauseDetector.class);

  /** Longer than a busy machine keeps a thread waiting. */
  static final Duration BREAK = Duration.ofSeconds(2);

  private final String node;
  private final Ticker ticker;
  private boolean hasTicked;
  private long tickedNanos;
  private volatile long sinceNanos;

  public PauseDetector(String node, Ticker ticker) {
    this.node = node;
    this.ticker = ticker;
    this.tickedNanos = ticker.nanos();
    this.sinceNanos = tickedNanos;
  }

  public void tick() {
    long now = ticker.nanos();
    Duration stood = hasTicked ? Duration.ofNanos(now - tickedNanos) : Duration.ZERO;
    hasTicked = true; // before that it was starting, which may take long
    tickedNanos = now;
    if (stood.compareTo(BREAK) >= 0) {
      sinceNanos = now;
      LOG.warn(
          "node {}: process or disk stalled for {}; leases whose deadline passed are lost",
          node,
          DurationText.of(Duration.ofMillis(stood.toMillis())));
    }
  }

  /** How long it has run without a break. */
  Duration lasts() {
    return Duration.ofNanos(ticker.nanos() - sinceNanos);
  }

  /** How much time has passed since that moment without a break: since the last one at most. */
  Duration timeSince(long nanos) {
    return Duration.ofNanos(ticker.nanos() - Math.max(nanos, sinceNanos));
  }
}
