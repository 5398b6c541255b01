package io.leasehold.raft.simulation;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import java.util.List;

/** Checks that a session's entries and responses stay within limits set by the batch size. */
final class MessageLimits implements SimulatedGroup.Observer {

  private final World world;
  private final int claimsMax;

  MessageLimits(World world, int batchSize) {
    this.world = world;
    // The largest session that is listed by one command, plus one batch in flight.
    this.claimsMax = 3 * batchSize;
  }

  @Override
  public void applied(SimulatedReplica replica, SimulatedLog.LogEntry entry, EntryOutcome outcome) {
    for (int i = 0; i < entry.batches().size(); i++) {
      checkBatch(entry.batches().get(i), outcome.replies().get(i), outcome.events());
    }
  }

  private void checkBatch(Batch batch, BatchReply response, List<Event> events) {
    if (batch.origin().isEmpty()) {
      return;
    }
    if (batch.commands().contains(new Command.AbandonSession())) {
      world.count(Occurrence.LARGE_SESSION_ABANDONED);
    }
    if (response.newsLost()) {
      world.count(Occurrence.LARGE_SESSION_EVENTS_DROPPED);
    }
    for (Reply reply : response.replies()) {
      if (reply instanceof Reply.Held held) {
        check("lists", held.holds().size() + held.waiting().size(), batch);
      }
    }
    check(
        "releases",
        events.stream()
            .filter(Event.Released.class::isInstance)
            .filter(event -> event.holder().session().equals(batch.origin().get().session()))
            .count(),
        batch);
  }

  private void check(String action, long claims, Batch batch) {
    if (claims > claimsMax) {
      throw new Violation(
          Violation.Rule.BOUNDED,
          "%s %s %s claims; the limit is %s".formatted(batch, action, claims, claimsMax));
    }
  }
}
