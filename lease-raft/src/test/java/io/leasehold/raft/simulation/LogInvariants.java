package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.Waiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks each committed entry, and that all replicas compute the same outcome for it. */
final class LogInvariants implements SimulatedGroup.Observer {

  /** The tolerance for rounding in clock readings. */
  private static final long SLACK_NANOS = 1_000;

  private final World world;
  private final GrantHistory history;
  private final List<EntryOutcome> outcomes = new ArrayList<>();
  private final Map<QueueEntry, Long> arrivals = new HashMap<>();
  private final Map<Batch.Origin, BatchReply> replies = new HashMap<>();
  private long lastArrival;
  private long lastToken;
  private long leaseTimeNanos;
  private long stampedNanos;

  LogInvariants(World world, GrantHistory history) {
    this.world = world;
    this.history = history;
  }

  /** Identifies one acquire in a lease's queue. */
  private record QueueEntry(String name, SessionId session, long acquisitionId) {}

  @Override
  public void applied(SimulatedReplica replica, SimulatedLog.LogEntry entry, EntryOutcome outcome) {
    int position = Math.toIntExact(entry.entry().index() - 1);
    if (position < outcomes.size()) {
      if (!outcome.equals(outcomes.get(position))) {
        throw new Violation(
            Rule.SAME_REPLICAS,
            "%s computed %s for entry %d, but another replica computed %s"
                .formatted(replica.node(), outcome, position + 1, outcomes.get(position)));
      }
      return;
    }
    while (outcomes.size() < position) {
      outcomes.add(new EntryOutcome(List.of(), List.of(), List.of()));
    }
    outcomes.add(outcome);
    committed(entry, outcome, replica);
  }

  private void committed(
      SimulatedLog.LogEntry entry, EntryOutcome outcome, SimulatedReplica replica) {
    List<Batch> batches = entry.batches();
    checkLeaseTime(entry, replica.table().state().leaseTimeNanos());
    boolean allRepeated = true;
    for (int i = 0; i < batches.size(); i++) {
      BatchReply reply = outcome.replies().get(i);
      if (!isRepeated(batches.get(i), reply)) {
        allRepeated = false;
        noteArrivals(batches.get(i), reply);
      }
      if (batches.size() > 1 && reply.index() == entry.entry().index()) {
        checkComplete(batches.get(i).origin().orElseThrow().session(), reply, replica.table());
        countCombined(reply, outcome.events());
      }
    }
    if (allRepeated && !outcome.events().isEmpty()) {
      throw new Violation(
          Rule.EXACTLY_ONCE, "duplicates %s caused %s".formatted(batches, outcome.events()));
    }
    for (Event event : outcome.events()) {
      world.log(() -> "entry %d: %s".formatted(entry.entry().index(), event));
      world.mark(event instanceof Event.Granted granted ? granted.token() : 1);
      history.onEvent(event);
      if (event instanceof Event.SessionEnded ended) {
        // The store forgets the session, so a late duplicate of its first batch opens a new session
        // with the same id.
        replies.keySet().removeIf(each -> each.session().equals(ended.holder().session()));
      }
      if (event instanceof Event.Granted granted) {
        checkToken(granted);
        checkSessionAlive(granted, replica.table());
      }
    }
    count(batches.getFirst(), outcome.events());
    outcome.changes().forEach(change -> checkQueue(change, outcome.events()));
    outcome.events().forEach(this::noteDeparture);
  }

  /**
   * An acquire can join a queue again: if the network duplicates an attempt and only one copy is
   * rejected, the client resends commands that were applied.
   */
  private void noteDeparture(Event event) {
    if (event instanceof Event.Granted granted) {
      arrivals.remove(
          new QueueEntry(event.name(), event.holder().session(), granted.acquisitionId()));
    } else if (event instanceof Event.Skipped skipped) {
      arrivals.remove(
          new QueueEntry(event.name(), event.holder().session(), skipped.acquisitionId()));
    }
  }

  /**
   * Checks that lease time never decreases or outruns the fastest permitted clock (correctness.md,
   * lemma 1).
   */
  private void checkLeaseTime(SimulatedLog.LogEntry entry, long nowNanos) {
    long stampedBefore = stampedNanos;
    if (entry.entry().stampTerm() == entry.entry().term()) {
      stampedNanos = Math.max(stampedNanos, entry.stampedAtNanos());
    }
    long grown = nowNanos - leaseTimeNanos;
    double limit = (1 + Plan.DRIFT_MAX) * (stampedNanos - stampedBefore) + SLACK_NANOS;
    if (grown < 0 || grown > limit) {
      throw new Violation(
          Rule.LEASE_TIME,
          "lease time goes from %d to %d by entry %d, while %d ns have passed between the stamps"
              .formatted(
                  leaseTimeNanos, nowNanos, entry.entry().index(), stampedNanos - stampedBefore));
    }
    leaseTimeNanos = nowNanos;
  }

  private void checkToken(Event.Granted granted) {
    if (granted.token() <= lastToken) {
      throw new Violation(
          Rule.TOKEN_ORDER, "%s comes after token %d".formatted(granted, lastToken));
    }
    lastToken = granted.token();
  }

  private void checkSessionAlive(Event.Granted granted, MapLeaseTable table) {
    boolean alive =
        table
            .session(granted.holder().session())
            .filter(session ->
                table.state().leaseTimeNanos() - session.renewedNanos() < granted.ttlNanos())
            .isPresent();
    boolean ended = table.lease(granted.name()).filter(l -> l.token() == granted.token()).isEmpty();
    if (!alive && !ended) {
      throw new Violation(
          Rule.LIVING_HOLDER,
          "%s went to a session that has not renewed within the TTL".formatted(granted));
    }
  }

  /** Whether a batch was applied before, in which case its reply must be the same. */
  private boolean isRepeated(Batch batch, BatchReply reply) {
    if (batch.origin().isEmpty() || reply.status() != BatchReply.Status.APPLIED) {
      return false;
    }
    BatchReply former = replies.putIfAbsent(batch.origin().get(), reply);
    if (former == null) {
      return false;
    }
    world.count(Occurrence.BATCH_TWICE_IN_LOG);
    if (!former.equals(reply)) {
      throw new Violation(
          Rule.EXACTLY_ONCE,
          "%s was applied again: %s, and before: %s".formatted(batch, reply, former));
    }
    return true;
  }

  private static void checkComplete(SessionId id, BatchReply reply, MapLeaseTable table) {
    Optional<Session> session = table.session(id).filter(each -> !each.isClosed());
    if (reply.status() == BatchReply.Status.APPLIED
        && session.isPresent()
        && (session.get().heldDigest() != reply.heldDigest()
            || session.get().newsLost()
            || !table.news(id).isEmpty())) {
      throw new Violation(
          Rule.COMPLETE_REPLY,
          "%s omits part of its entry, which leaves %s".formatted(reply, session.get()));
    }
  }

  private void countCombined(BatchReply reply, List<Event> events) {
    world.count(Occurrence.REMOTE_ENTRY_COMBINED);
    if (reply.news().stream()
        .anyMatch(event -> event instanceof Event.Granted && events.contains(event))) {
      world.count(Occurrence.REMOTE_HANDED_OVER_WITHIN_ENTRY);
    }
  }

  private void count(Batch batch, List<Event> events) {
    Optional<SessionId> origin = batch.origin().map(Batch.Origin::session);
    Optional<String> ended = Optional.empty();
    for (Event event : events) {
      if (event instanceof Event.Granted granted) {
        world.count(
            ended.filter(granted.name()::equals).isPresent()
                ? Occurrence.HANDED_OVER
                : Occurrence.GRANTED);
      } else if (event instanceof Event.Released released) {
        world.count(Occurrence.RELEASED);
        ended = Optional.of(released.name());
      } else if (event instanceof Event.Expired expired) {
        world.count(Occurrence.EXPIRED);
        ended = Optional.of(expired.name());
      } else if (event instanceof Event.TakenOver takenOver) {
        world.count(
            takenOver.by().owner().equals(takenOver.holder().owner())
                ? Occurrence.RECLAIMED
                : Occurrence.TAKEN_OVER_WHEN_DUE);
      } else if (event instanceof Event.Revoked) {
        world.count(Occurrence.REVOKED);
      } else if (event instanceof Event.Skipped) {
        world.count(Occurrence.WAITER_SKIPPED);
      } else if (event instanceof Event.SessionEnded && origin.isEmpty()) {
        world.count(Occurrence.SESSION_ENDED);
      }
    }
  }

  private void noteArrivals(Batch batch, BatchReply reply) {
    List<Reply> replies = reply.replies();
    for (int i = 0; i < replies.size() && i < batch.commands().size(); i++) {
      if (batch.commands().get(i) instanceof Command.Acquire acquire
          && replies.get(i) instanceof Reply.Queued) {
        SessionId session = batch.origin().orElseThrow().session();
        arrivals.putIfAbsent(
            new QueueEntry(acquire.name(), session, acquire.acquisitionId()), ++lastArrival);
      }
    }
  }

  /** Checks that waiters are queued in arrival order, and arrived after the new holder. */
  private void checkQueue(Change change, List<Event> events) {
    if (!(change instanceof Change.PutLease put)) {
      return;
    }
    HeldLease lease = put.lease();
    long last = handedOver(lease.name(), events);
    for (Waiter waiter : lease.queue()) {
      long arrival =
          arrivals.getOrDefault(
              new QueueEntry(lease.name(), waiter.holder().session(), waiter.acquisitionId()), 0L);
      if (arrival <= last) {
        throw new Violation(
            Rule.FIRST_COME, "%s was overtaken by a later waiter: %s".formatted(waiter, lease));
      }
      last = arrival;
    }
  }

  private long handedOver(String name, List<Event> events) {
    long last = 0;
    for (Event event : events) {
      if (event instanceof Event.Granted granted && granted.name().equals(name)) {
        last =
            arrivals.getOrDefault(
                new QueueEntry(name, granted.holder().session(), granted.acquisitionId()), 0L);
      }
    }
    return last;
  }
}
