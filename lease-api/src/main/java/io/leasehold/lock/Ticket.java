package io.leasehold.lock;

/**
 * A waiter's place in a {@link TicketQueue}.
 *
 * @param number the fencing token of the ticket's lease, which orders the waiters
 * @param owner identifies the call
 * @param request the lease's name without the queue's prefix, whose start says what the call waits
 *     for
 */
record Ticket(long number, String owner, String request) {}
