package io.leasehold.internal.provider;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the delivery of a grant to the calls that acquired or confirmed it. Each call can be
 * cancelled before delivery. If all are, the grant has no user and must be released. Thread-safe.
 */
public final class Recipients {

  private final AtomicInteger pending = new AtomicInteger();
  private volatile boolean delivered;

  /** Adds pending deliveries. */
  public void expect(int calls) {
    pending.addAndGet(calls);
  }

  /**
   * Records the outcome of one delivery.
   *
   * @param received false if the call had been cancelled
   */
  public void told(boolean received) {
    if (received) {
      // Set this before the decrement, or haveLeft could miss the delivery.
      delivered = true;
    }
    pending.decrementAndGet();
  }

  /** Returns whether no delivery is pending and none succeeded. */
  public boolean haveLeft() {
    return pending.get() == 0 && !delivered;
  }
}
