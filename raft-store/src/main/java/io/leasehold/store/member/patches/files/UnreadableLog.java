package io.leasehold.store.member.patches.files;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Distinguishes persistent log read errors from transient ones, such as reading a segment that is
 * being purged. Thread-safe.
 */
public final class UnreadableLog {

  /**
   * The longest time between two failures of one burst. Ratis retries a failed read immediately.
   */
  private static final Duration APART_MAX = Duration.ofSeconds(1);

  private static final Duration FAILING_MAX = Duration.ofSeconds(3);

  /**
   * Errors count as persistent after this many bursts. A disk may take seconds to fail a read,
   * which makes every failure a separate burst.
   */
  private static final int BURSTS_MAX = 10;

  private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(1);

  private final Ticker ticker;
  private final Consumer<Throwable> onPermanentFailure;
  private long firstNanos;
  private long lastNanos;
  private int bursts;

  /**
   * @param onPermanentFailure receives each failure once the errors count as persistent
   */
  public UnreadableLog(Ticker ticker, Consumer<Throwable> onPermanentFailure) {
    this.ticker = ticker;
    this.onPermanentFailure = onPermanentFailure;
    this.firstNanos = ticker.nanos();
    this.lastNanos = firstNanos;
  }

  public void readFailed(Throwable cause) {
    if (recordAndCheckPersistent()) {
      onPermanentFailure.accept(cause);
    }
  }

  private synchronized boolean recordAndCheckPersistent() {
    long now = ticker.nanos();
    if (now - lastNanos > APART_MAX.toNanos()) {
      firstNanos = now;
      bursts = now - lastNanos > FORGOTTEN_AFTER.toNanos() ? 1 : bursts + 1;
    }
    lastNanos = now;
    return bursts >= BURSTS_MAX || now - firstNanos >= FAILING_MAX.toNanos();
  }
}
