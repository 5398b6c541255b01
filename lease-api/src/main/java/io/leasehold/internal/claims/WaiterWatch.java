package io.leasehold.internal.claims;

import io.leasehold.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * A waiter's watch on a lease, opened and closed once. If the watch cannot be opened, the waiter
 * relies on polling. Thread-safe.
 */
final class WaiterWatch {

  private final ClaimStore store;
  private final String name;
  private final Runnable freed;
  private @Nullable Subscription subscription;
  private boolean closed;

  WaiterWatch(ClaimStore store, String name, Runnable freed) {
    this.store = store;
    this.name = name;
    this.freed = freed;
  }

  synchronized void open() {
    if (closed) {
      return;
    }
    try {
      subscription = store.watch(name, freed);
    } catch (RuntimeException failure) {
      LeaseClient.logDebug("Cannot watch a lease; falling back to polling", failure);
    }
  }

  synchronized void close() {
    closed = true;
    if (subscription != null) {
      subscription.close();
      subscription = null;
    }
  }
}
