package io.leasehold.internal.queue;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.Subscription;

/**
 * Lets a client's member follow a queue, so that a waiter reads no tickets and receives no events.
 * An inspector implements this if it can. Thread-safe.
 */
public interface RemoteQueues {

  /**
   * Reports a ticket's turns until the result is closed.
   *
   * @param queue see {@link QueueLayout#prefix}
   * @param declined runs at most once, possibly within this call, if the caller has to follow the
   *     queue itself
   */
  Subscription follow(String queue, Lease ticket, TurnListener listener, Runnable declined);

  /** Returns whether the member has just reported that a ticket of the queue has to wait. */
  default boolean hasWaiters(String queue) {
    return false;
  }

  /**
   * Lets the release of a ticket, on which no turn depends any more, wait a few milliseconds for
   * the provider's next request. After short work, one commit then releases the ticket and the
   * permit.
   */
  default void deferRelease(Lease ticket) {}

  static RemoteQueues of(LeaseInspector inspector) {
    if (inspector instanceof RemoteQueues remote) {
      return remote;
    }
    return (_, _, _, declined) -> {
      declined.run();
      return () -> {};
    };
  }
}
