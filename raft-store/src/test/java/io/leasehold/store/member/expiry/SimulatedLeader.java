package io.leasehold.store.member.expiry;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Entry;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.ratis.LeaderClock;
import io.leasehold.store.member.replica.ReplicaMonitor;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** An {@link ExpiryProposer} with a table and a log in virtual time, and hooks for faults. */
final class SimulatedLeader implements LeaderClock.Leadership {

  static final Duration SESSION_TTL = Duration.ofSeconds(30);

  final VirtualTime time = new VirtualTime();
  final MapLeaseTable table = new MapLeaseTable();

  /** The time that the process has spent paused, during which no timer ran. */
  Duration paused = Duration.ZERO;

  final LeaderClock clock =
      new LeaderClock(
          this, () -> table.state().leaseTimeNanos(), () -> time.nanos() + paused.toNanos());

  /** Whether the scans' thread is stuck, so that none of its tasks runs. */
  boolean scansBlocked;

  final ExpiryProposer proposer =
      new ExpiryProposer(
          clock,
          this::look,
          this::propose,
          (delay, task) -> time.schedule(delay, scansBlocked ? () -> {} : task));

  /** Runs after each scan has read the table, and may throw. */
  Runnable duringScan = () -> {};

  /** Returns the time until a proposal is committed, or throws. */
  Supplier<Duration> commitTime = () -> Duration.ofMillis(10);

  /** Runs before a proposal is applied, and fails the proposal if it throws. */
  Runnable beforeCommit = () -> {};

  private final LeaseMachine machine = new LeaseMachine(Limits.DEFAULT);
  private long term;
  private boolean ready;
  private long acquisitions;

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  /** Starts a term, whose {@link ExpiryProposer#lead} the caller must deliver. */
  void elect() {
    term++;
    ready = true;
    var _ = clock.tick();
  }

  /** Ends a term, whose {@link ExpiryProposer#follow} the caller must deliver. */
  void depose() {
    term++;
    ready = false;
  }

  void takeOffice() {
    elect();
    proposer.lead(table);
  }

  /** Advances time, with the node's periodic ticks. */
  void run(Duration duration, Runnable atEachTick) {
    for (long i = 0; i < duration.dividedBy(ReplicaMonitor.TICK); i++) {
      time.advance(ReplicaMonitor.TICK);
      proposer.tick();
      atEachTick.run();
    }
  }

  SessionId open() {
    SessionId session = new SessionId(1, table.appliedIndex());
    send(session, List.of(new Command.OpenSession("n1", SESSION_TTL.toNanos())));
    return session;
  }

  void acquire(SessionId session, String prefix, int count, Duration ttl) {
    send(
        session,
        IntStream.range(0, count)
            .<Command>mapToObj(i ->
                new Command.Acquire(
                    prefix + i, "owner", ttl.toNanos(), ++acquisitions, true, false))
            .toList());
  }

  /** Applies a session's batch, which also renews the session. */
  void send(SessionId session, List<Command> commands) {
    apply(Batch.of(session, table.appliedIndex() + 1, commands));
  }

  private List<Command> look(Function<ExpiryView, List<Command>> question) {
    List<Command> due = question.apply(table);
    duringScan.run();
    return due;
  }

  private CompletableFuture<BatchReply> propose(Batch batch) {
    long proposedIn = term;
    CompletableFuture<Void> delay = new CompletableFuture<>();
    time.schedule(commitTime.get(), () -> delay.complete(null));
    return delay.thenApply(_ -> {
      if (term != proposedIn || !ready) {
        throw new IllegalStateException("not the leader");
      }
      beforeCommit.run();
      return apply(batch);
    });
  }

  /** While this node follows, the entry is another leader's, and adds no lease time. */
  private BatchReply apply(Batch batch) {
    long index = table.appliedIndex() + 1;
    long now = clock.tick().orElse(table.state().leaseTimeNanos());
    Outcome outcome = machine.apply(table, batch, new Entry(index, term, now, term, 0));
    table.write(outcome.changes(), term, index);
    proposer.applied(outcome.changes());
    return outcome.reply();
  }
}
