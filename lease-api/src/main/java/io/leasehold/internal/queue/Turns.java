package io.leasehold.internal.queue;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tickets of a queue may proceed. Every provider with waiters computes this from the
 * same events. Exclusion never depends on the result. Not thread-safe.
 */
public interface Turns {

  /** The result of {@link #turnOf} for a ticket that has to wait. */
  int NONE = -1;

  void add(Ticket ticket);

  void remove(Ticket ticket);

  /** Records the holder, if any, of a watched lease that is not a ticket. */
  default void holderChanged(String name, @Nullable String owner) {}

  /**
   * Returns the tickets that may now proceed, and records that for {@link #turnOf}.
   *
   * @param knownUpTo the ticket number up to which all tickets have been added; later ones must
   *     wait
   */
  List<Ticket> advance(long knownUpTo);

  /**
   * Returns {@link #NONE} if a ticket has to wait. Otherwise returns the semaphore slot that it may
   * request, or zero for a recipe without slots.
   */
  int turnOf(Ticket ticket);

  /**
   * Returns the earlier tickets that keep a ticket from its turn. Depends only on the arguments.
   *
   * @param ahead the earlier tickets, newest first
   */
  Blockers blockers(Ticket ticket, Collection<Ticket> ahead);

  /**
   * Returns the start of the requests that conflict with a ticket, if it has its turn as soon as it
   * has no {@linkplain #blockers blocker} among them. Empty if turns also depend on other leases.
   */
  default Optional<String> conflictingRequests(Ticket ticket) {
    return Optional.empty();
  }

  /** Returns whether any ticket has no turn yet. */
  boolean hasWaiters();

  /** Returns whether the known tickets already force a new caller to queue. */
  boolean divertsNewcomers();
}
