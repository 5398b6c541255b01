package io.leasehold.store.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies batches to an in-memory store, assigns their sequence numbers, and checks the table's
 * invariants after each batch.
 */
final class Scenario {

  private static final long TERM = 3;

  private final LeaseMachine machine;
  private final MapLeaseTable table = new MapLeaseTable();
  private final Map<SessionId, Long> sequences = new HashMap<>();
  private long timeNanos;

  Scenario() {
    this(Limits.DEFAULT);
  }

  Scenario(Limits limits) {
    this.machine = new LeaseMachine(limits);
  }

  MapLeaseTable table() {
    return table;
  }

  /** From here on, entries are stamped with this lease time. */
  Scenario at(long millis) {
    timeNanos = TestData.millis(millis);
    return this;
  }

  Scenario opened(SessionId... sessions) {
    for (SessionId session : sessions) {
      send(session, new Command.OpenSession(TestData.node(session), TestData.SESSION_TTL));
    }
    return this;
  }

  /** Applies a batch and ignores its outcome. */
  Scenario with(SessionId session, Command... commands) {
    send(session, commands);
    return this;
  }

  /** Applies a batch without a session, as the leader proposes it, and ignores its outcome. */
  Scenario withLeaderBatch(Command... commands) {
    sendAsLeader(commands);
    return this;
  }

  Outcome send(SessionId session, Command... commands) {
    long sequence = sequences.merge(session, 1L, Long::sum);
    Outcome outcome = apply(Batch.of(session, sequence, List.of(commands)));
    if (outcome.reply().replies().contains(new Reply.SessionOpened())) {
      sequences.put(session, outcome.reply().index());
    }
    return outcome;
  }

  /** Applies the session's last batch again. */
  Outcome resend(SessionId session, Command... commands) {
    return apply(Batch.of(session, sequences.getOrDefault(session, 1L), List.of(commands)));
  }

  Outcome sendAsLeader(Command... commands) {
    return apply(Batch.ofStore(List.of(commands)));
  }

  Outcome apply(Batch batch) {
    return apply(batch, nextEntry());
  }

  /** Whether an entry with only this batch would concern other sessions. */
  static boolean concernsOthers(Outcome outcome) {
    return new EntryOutcome(List.of(outcome.reply()), outcome.changes(), outcome.events())
        .concernsOthers();
  }

  Entry nextEntry() {
    return new Entry(table.appliedIndex() + 1, TERM, timeNanos, TERM, 0);
  }

  Outcome apply(Batch batch, Entry entry) {
    Outcome outcome = machine.apply(table, batch, entry);
    StoreState before = table.state();
    table.write(outcome.changes(), entry.term(), entry.index());
    Invariants.check(before, table);
    return outcome;
  }
}
