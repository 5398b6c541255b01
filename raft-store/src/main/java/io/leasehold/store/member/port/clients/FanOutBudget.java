package io.leasehold.store.member.port.clients;

import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Limits the time that the port's thread spends on events that have many recipients. Renewals wait
 * behind them, so many watchers of a busy prefix would cost other clients their leases. Confined to
 * the port's thread.
 *
 * <p>Beyond the budget, the member skips queued events and notifies all its clients, whose watches
 * restart from the current state.
 */
final class FanOutBudget {

  /** An entry with no more recipients than this is free. */
  static final int FREE_RECIPIENTS = 16;

  static final Duration BURST = Duration.ofMillis(500);

  /** The sustained share is low, because gRPC writes the messages in later tasks. */
  static final int SHARE = 8;

  private final Ticker ticker;
  private long usedNanos;
  private long updatedNanos;

  FanOutBudget(Ticker ticker) {
    this.ticker = ticker;
    this.updatedNanos = ticker.nanos();
  }

  /** Returns whether an entry is within the budget. Call it before routing each entry. */
  boolean begin() {
    long now = ticker.nanos();
    usedNanos = Math.max(0, usedNanos - (now - updatedNanos) / SHARE);
    updatedNanos = now;
    return usedNanos <= BURST.toNanos();
  }

  /** Charges the time since {@link #begin}. */
  void end(int recipients) {
    if (recipients > FREE_RECIPIENTS) {
      long now = ticker.nanos();
      usedNanos = Math.min(2 * BURST.toNanos(), usedNanos + now - updatedNanos);
      updatedNanos = now;
    }
  }
}
