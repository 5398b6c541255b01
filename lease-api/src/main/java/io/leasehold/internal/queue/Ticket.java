package io.leasehold.internal.queue;

import org.jspecify.annotations.Nullable;

/**
 * A waiter's place in a queue.
 *
 * @param number the fencing token of the ticket's lease, which orders the waiters
 * @param owner identifies the call
 * @param request the lease's name without the queue's prefix, whose start says what the call waits
 *     for
 */
public record Ticket(long number, String owner, String request) {

  /** The name suffix of a marker: a lease that is acquired only to trigger a watch event. */
  public static final String MARKER = "-";

  /** Returns the ticket of a lease whose name has the queue's prefix, or null for a marker. */
  public static @Nullable Ticket of(String prefix, String name, String owner, long token) {
    return name.endsWith(MARKER) ? null : new Ticket(token, owner, name.substring(prefix.length()));
  }
}
