package io.leasehold.store.member.port.clients;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Lets a stream's reads wait for the proposal that precedes them. {@link PendingRequests} limits
 * their number. Confined to the port's thread.
 */
final class ProposalOrder {

  private record Waiter(long proposal, Consumer<OptionalLong> next) {}

  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private long started;
  private long ended;
  private OptionalLong endedIndex = OptionalLong.of(0);

  /** Returns the number of a new proposal. */
  long start() {
    return ++started;
  }

  /**
   * Also ends the waits for earlier proposals, because this one may be their retry.
   *
   * @param index the log index in the reply; empty after a failure
   */
  void end(long proposal, OptionalLong index) {
    if (proposal > ended) {
      ended = proposal;
      endedIndex = index;
      while (!waiters.isEmpty() && waiters.element().proposal() <= proposal) {
        waiters.remove().next().accept(index);
      }
    }
  }

  /** Supplies the outcome of the latest proposal so far, or of a later one. */
  void afterLatest(Consumer<OptionalLong> next) {
    if (ended == started) {
      next.accept(endedIndex);
    } else {
      waiters.add(new Waiter(started, next));
    }
  }
}
