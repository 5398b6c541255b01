package io.leasehold.internal.queue;

import java.util.List;

/**
 * Earlier tickets that keep a waiter from its turn. No ticket can join them, since new tickets
 * queue behind the waiter.
 *
 * @param tickets newest first
 * @param needed the waiter has no turn while any this many of the tickets are held
 */
public record Blockers(List<Ticket> tickets, int needed) {

  public boolean suffice() {
    return tickets.size() >= needed;
  }
}
