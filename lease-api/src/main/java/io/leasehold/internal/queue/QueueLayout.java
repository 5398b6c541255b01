package io.leasehold.internal.queue;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The lease names of one queue, which are a stored format, and its rule.
 *
 * @param prefix the start of the tickets' names
 * @param watched the start of all names that the {@link Turns} need, including the tickets
 */
public record QueueLayout(String prefix, String watched, Supplier<Turns> turns) {

  /** Follows a semaphore's name in those of its slots. */
  public static final String SLOTS = "/permits/";

  /** Follows a read-write lease's name in that of its writer. */
  public static final String WRITER = "/writer";

  private static final String PERMITS = "/permits";
  private static final String TICKETS = "#";

  public static QueueLayout ofSemaphore(String name) {
    return new QueueLayout(
        name + PERMITS + TICKETS, name + PERMITS, () -> new SlotTurns(name + SLOTS));
  }

  public static QueueLayout ofReadWrite(String name) {
    String prefix = name + WRITER + TICKETS;
    return new QueueLayout(prefix, prefix, AccessTurns::new);
  }

  /**
   * Returns the queue with these tickets. Empty if no recipe has them, or if they are among the
   * tickets of another queue, so that a lease is a ticket of at most one result.
   */
  public static Optional<QueueLayout> parse(String prefix) {
    int permits = prefix.indexOf(PERMITS + TICKETS);
    int writer = prefix.indexOf(WRITER + TICKETS);
    if ((permits < 0) == (writer < 0)) {
      return Optional.empty();
    }
    QueueLayout first =
        permits < 0
            ? ofReadWrite(prefix.substring(0, writer))
            : ofSemaphore(prefix.substring(0, permits));
    return first.prefix().equals(prefix) ? Optional.of(first) : Optional.empty();
  }

  public QueueView newView() {
    return new QueueView(prefix, turns.get());
  }
}
