package io.leasehold.raft.internal.lease;

import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Decides whether an application is still using its scopes, locks and permits. A shutdown hook that
 * takes one for each item holds none between two items, so a short pause does not end the use.
 * Thread-safe.
 */
final class LockUse {

  static final Duration PAUSE_MAX = Duration.ofMillis(500);

  private final Ticker ticker;
  private volatile long endNanos;

  LockUse(Ticker ticker) {
    this.ticker = ticker;
    this.endNanos = ticker.nanos();
  }

  void noteUse() {
    endNanos = ticker.nanos() + PAUSE_MAX.toNanos();
  }

  /** Returns whether one is open, or was recently taken or seen open. */
  boolean continues(boolean anyOpen) {
    if (anyOpen) {
      noteUse();
    }
    return anyOpen || ticker.nanos() - endNanos < 0;
  }
}
