package io.leasehold.store.ratis;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Tells a log that cannot be read for good, whatever has happened to its files, from a read that
 * fails by bad luck, as that of a segment that is being purged. Safe for many threads.
 */
final class UnreadableLog {

  /** Ratis tries again at once: failures further apart have nothing to do with each other. */
  private static final Duration APART_MAX = Duration.ofSeconds(1);

  private static final Duration FAILING_MAX = Duration.ofSeconds(3);

  private final Ticker ticker;
  private final Consumer<Throwable> forGood;
  private long firstNanos;
  private long lastNanos;

  /**
   * @param forGood is told of each failure once they have gone on for too long
   */
  UnreadableLog(Ticker ticker, Consumer<Throwable> forGood) {
    this.ticker = ticker;
    this.forGood = forGood;
    this.firstNanos = ticker.nanos();
    this.lastNanos = firstNanos;
  }

  void readFailed(Throwable cause) {
    if (failingNanos() >= FAILING_MAX.toNanos()) {
      forGood.accept(cause);
    }
  }

  private synchronized long failingNanos() {
    long now = ticker.nanos();
    if (now - lastNanos > APART_MAX.toNanos()) {
      firstNanos = now;
    }
    lastNanos = now;
    return now - firstNanos;
  }
}
