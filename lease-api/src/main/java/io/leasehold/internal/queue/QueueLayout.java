package io.leasehold.internal.queue;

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

  public QueueView newView() {
    return new QueueView(prefix, turns.get());
  }
}
