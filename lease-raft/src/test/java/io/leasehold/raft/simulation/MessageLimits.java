package io.leasehold.raft.simulation;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.Reply;

/** Checks that a session's entries and responses stay within limits set by the batch size. */
final class MessageLimits implements SimulatedGroup.Observer {

  private final World world;
  private final int claimsMax;

  MessageLimits(World world, int batchSize) {
    this.world = world;
    this.claimsMax = 3 * batchSize; // a small session, and one batch in flight
  }

  @Override
  public void applied(SimulatedReplica replica, SimulatedLog.LogEntry entry, Outcome outcome) {
    Batch batch = entry.batch().orElseThrow();
    if (batch.origin().isEmpty()) {
      return;
    }
    if (batch.commands().contains(new Command.AbandonSession())) {
      world.count(Occurrence.LARGE_SESSION_ABANDONED);
    }
    if (outcome.reply().newsLost()) {
      world.count(Occurrence.LARGE_SESSION_EVENTS_DROPPED);
    }
    for (Reply reply : outcome.reply().replies()) {
      if (reply instanceof Reply.Held held) {
        check("lists", held.holds().size() + held.waiting().size(), batch);
      }
    }
    check(
        "releases",
        outcome.events().stream().filter(Event.Released.class::isInstance).count(),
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
