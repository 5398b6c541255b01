package io.leasehold.store.core;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * The result of applying an entry. The caller writes the changes before it publishes the reply and
 * the events.
 *
 * @param reply the reply to the proposer
 * @param changes the changes to write atomically with the entry's index
 * @param events the events for watchers, in order
 */
public record Outcome(BatchReply reply, List<Change> changes, List<Event> events) {

  public Outcome {
    requireNonNull(reply, "reply");
    changes = List.copyOf(changes);
    events = List.copyOf(events);
  }
}
