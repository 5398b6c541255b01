package io.leasehold.store.core;

import java.util.List;

/**
 * The {@link Outcome} of an entry with any number of batches.
 *
 * @param replies one reply per batch, in order
 * @param changes the changes to write atomically with the entry's index
 * @param events the events for watchers, in order
 */
public record EntryOutcome(List<BatchReply> replies, List<Change> changes, List<Event> events) {

  public EntryOutcome {
    replies = List.copyOf(replies);
    changes = List.copyOf(changes);
    events = List.copyOf(events);
  }

  /** Whether the entry affects a session in a way that none of its replies reports. */
  public boolean concernsOthers() {
    for (Change change : changes) {
      if (leavesEventsPending(change)) {
        return true;
      }
    }
    return false;
  }

  private static boolean leavesEventsPending(Change change) {
    if (change instanceof Change.PutSession put) {
      return put.session().newsLost();
    }
    return change instanceof Change.PutNews put && !put.news().isEmpty();
  }
}
