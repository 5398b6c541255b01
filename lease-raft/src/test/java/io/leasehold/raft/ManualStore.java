package io.leasehold.raft;

import io.leasehold.Subscription;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.WholeTableReading;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Entry;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Expiry;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreMemory;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A store that runs the real state machine on one table. A test can control when each proposal is
 * applied, when its response is sent and when watchers are notified; by default all three happen
 * immediately. Lease time follows the ticker. Confined to one thread.
 */
public final class ManualStore implements MinimalStore {

  private static final int EXPIRIES_MAX = 1_000;
  private static final int SEEN_MAX = 10_000;

  private final Ticker ticker;
  private final LeaseMachine machine;
  private final MapLeaseTable table = new MapLeaseTable();
  private final List<Watcher> watchers = new ArrayList<>();
  private final List<Runnable> bufferedEvents = new ArrayList<>();
  private final List<Proposal> arrived = new ArrayList<>();
  private final List<Proposal> seen = new ArrayList<>();
  private boolean automatic = true;
  private boolean delivering = true;
  private boolean dropsCombined;
  private boolean gateOpen = true;
  int delayedCloses;
  private Optional<String> stopped = Optional.empty();
  private CompletableFuture<Void> membersChange =
      CompletableFuture.failedFuture(
          new IllegalStateException("this test store does not support administration"));
  private long index;

  ManualStore(Ticker ticker) {
    this(ticker, Limits.DEFAULT);
  }

  ManualStore(Ticker ticker, Limits limits) {
    this.ticker = ticker;
    this.machine = new LeaseMachine(limits);
  }

  /** Opens or closes the gate of checkpoints with the next entry. It is open by default. */
  void setGateOpen(boolean open) {
    gateOpen = open;
  }

  /** Queues later proposals for the test to process. */
  public void holdProposals() {
    automatic = false;
  }

  /** Processes the queued proposals, and later ones immediately. */
  void resumeProposals() {
    automatic = true;
    List<Proposal> waiting = List.copyOf(arrived);
    arrived.clear();
    waiting.forEach(Proposal::applyAndRespond);
  }

  /** Neither applies nor answers later proposals that may share an entry. */
  void dropCombinedProposals() {
    dropsCombined = true;
  }

  @Override
  public CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay) {
    delayedCloses += maxDelay.isPositive() && batch.closesSession() ? 1 : 0;
    return dropsCombined ? new CompletableFuture<>() : propose(batch, attempt);
  }

  /** Buffers events until {@link #deliverEvents}. */
  void holdEvents() {
    delivering = false;
  }

  /** Delivers the buffered events to watchers, and later ones immediately. */
  void deliverEvents() {
    delivering = true;
    List<Runnable> deliveries = List.copyOf(bufferedEvents);
    bufferedEvents.clear();
    deliveries.forEach(Runnable::run);
  }

  /** Stops permanently: rejects new proposals and does not respond to queued ones. */
  void stop(String why) {
    stopped = Optional.of(why);
    watchers.forEach(watcher -> watcher.stopped(why));
  }

  /** Makes later membership changes fail with this exception. */
  void failMembersChanges(ProposeException failure) {
    membersChange = CompletableFuture.failedFuture(failure);
  }

  /** Notifies watchers of a leader change. */
  void lead(Optional<String> leader) {
    watchers.forEach(watcher -> watcher.leaderChanged(leader));
  }

  /** Drops the buffered events and notifies watchers that a snapshot replaced the table. */
  void replace() {
    delivering = true;
    bufferedEvents.clear();
    watchers.forEach(watcher -> watcher.replaced(index));
  }

  /** Removes and returns the oldest queued proposal. */
  public Proposal next() {
    return arrived.removeFirst();
  }

  /** Returns the queued proposals. */
  public List<Proposal> arrived() {
    return List.copyOf(arrived);
  }

  /** Returns all proposals received so far, up to a limit. */
  List<Proposal> seen() {
    return List.copyOf(seen);
  }

  MapLeaseTable table() {
    return table;
  }

  /** Expires the leases, waiters and sessions that are due. */
  void expireDue() {
    List<Command> due = Expiry.due(table, ticker.nanos(), EXPIRIES_MAX);
    if (!due.isEmpty()) {
      apply(Batch.ofStore(due));
    }
  }

  /** Overwrites the sequence number of a session's last applied batch. */
  void rewind(SessionId id, long sequence) {
    Session session = table.session(id).orElseThrow();
    Session rewound =
        new Session(
            id,
            session.node(),
            session.ttlNanos(),
            session.ordinal(),
            session.renewedNanos(),
            sequence,
            session.heldDigest(),
            session.newsLost());
    table.write(List.of(new Change.PutSession(rewound)), 1, ++index);
  }

  BatchReply apply(Batch batch) {
    index++;
    Outcome outcome = machine.apply(table, batch, new Entry(index, 1, ticker.nanos(), 1, 0));
    table.write(withGate(outcome.changes()), 1, index);
    deliverEvents(index, outcome.events());
    return outcome.reply();
  }

  /** Moves the gate without an entry of its own, which would shift every index and token. */
  private List<Change> withGate(List<Change> changes) {
    StoreState state = table.state();
    if (state.memory().isGateOpen() == gateOpen) {
      return changes;
    }
    for (Change change : changes) {
      state = change instanceof Change.PutState put ? put.state() : state;
    }
    StoreMemory memory = new StoreMemory(gateOpen, 0, 0, StoreMemory.CLOSED.ttls());
    return Stream.concat(changes.stream(), Stream.of(new Change.PutState(state.with(memory))))
        .toList();
  }

  private void deliverEvents(long at, List<Event> events) {
    if (events.isEmpty()) {
      return;
    }
    Runnable delivery = () -> List.copyOf(watchers).forEach(watcher -> watcher.applied(at, events));
    if (this.delivering) {
      delivery.run();
    } else {
      bufferedEvents.add(delivery);
    }
  }

  @Override
  public String node() {
    return "n1";
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    Proposal proposal = new Proposal(batch, attempt, ticker.nanos(), new CompletableFuture<>());
    if (seen.size() < SEEN_MAX) {
      seen.add(proposal);
    }
    if (stopped.isPresent()) {
      proposal.reject();
    } else if (automatic) {
      proposal.applyAndRespond();
    } else {
      arrived.add(proposal);
    }
    return proposal.future;
  }

  @Override
  public Subscription watch(Watcher watcher) {
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  @Override
  public CompletionStage<Reading> readAt(long upTo) {
    return CompletableFuture.completedFuture(
        new WholeTableReading() {
          @Override
          public MapLeaseTable table() {
            return table;
          }

          @Override
          public Moment all() {
            return new Moment(index, table.leases());
          }

          @Override
          public Moment find(String name) {
            return new Moment(index, table.find(name).stream().toList());
          }
        });
  }

  @Override
  public StoreStatus status() {
    return new StoreStatus(
        node(),
        StoreStatus.Role.LEADER,
        Optional.of(node()),
        1,
        index,
        table.state().leaseTimeNanos(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        stopped,
        false);
  }

  @Override
  public StoreFigures figures() {
    return new StoreFigures(
        0,
        table.state().leases(),
        table.state().sessions(),
        table.state().memory().checkpoints(),
        Duration.ZERO,
        0,
        Duration.ZERO,
        Duration.ZERO,
        StoreFigures.DiskUse.NOT_MEASURED);
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return membersChange;
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return membersChange;
  }

  /** One attempt to send a batch. */
  public final class Proposal {
    private final Batch batch;
    private final int attempt;
    private final long sentNanos;
    private final CompletableFuture<BatchReply> future;

    private Proposal(
        Batch batch, int attempt, long sentNanos, CompletableFuture<BatchReply> future) {
      this.batch = batch;
      this.attempt = attempt;
      this.sentNanos = sentNanos;
      this.future = future;
    }

    public Batch batch() {
      return batch;
    }

    int attempt() {
      return attempt;
    }

    long sentNanos() {
      return sentNanos;
    }

    public List<Command> commands() {
      return batch.commands();
    }

    long sequence() {
      return batch.origin().orElseThrow().sequence();
    }

    /** Applies the batch without sending the response. */
    BatchReply apply() {
      return ManualStore.this.apply(batch);
    }

    void respond(BatchReply reply) {
      future.complete(reply);
    }

    public void applyAndRespond() {
      respond(apply());
    }

    /** Fails the attempt with an indeterminate outcome. */
    void fail() {
      future.completeExceptionally(new ProposeException("partitioned", false, null));
    }

    /** Rejects the attempt before it reaches the log. */
    void reject() {
      future.completeExceptionally(new ProposeException("not the leader", true, null));
    }
  }

  /** The session of another node, whose commands are applied directly. */
  final class OtherNode {
    private final SessionId session;
    private long sequence;

    OtherNode(String node, long id) {
      this.session = new SessionId(id, id);
      sequence = does(new Command.OpenSession(node, ClientDriver.SESSION_TTL.toNanos())).index();
    }

    BatchReply does(Command... commands) {
      return apply(Batch.of(session, ++sequence, List.of(commands)));
    }
  }
}
