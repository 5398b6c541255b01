package io.leasehold.store.member.ratis;

import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.NodeIdentity;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.SnapshotFiles;
import io.leasehold.store.member.storage.TableOpening;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.codec.MalformedBatchException;
import io.leasehold.store.protocol.codec.StampedBatch;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis state machine: stamps batches on the leader and applies entries on every member.
 *
 * <p>{@link #startTransaction} runs on any thread. Ratis' apply thread processes entries in order:
 * decode, decide, write, notify. It throws only for a faulty table or log, which stops this member.
 * Every client error is returned as a reply.
 */
public final class LeaseStateMachine extends BaseStateMachine {

  private static final QueuedLogger LOG = QueuedLogger.of(LeaseStateMachine.class);

  private final DataDirectory directory;
  private final LeaseMachine machine;
  private final EntryCodec entries;
  private final LeaderClock clock;
  private final LeaderStamp stamp;
  private final FatalErrorHandler fatalErrors;
  private final Supplier<Listener> listener;
  private final SnapshotFiles snapshots;

  private volatile @Nullable RocksLeaseTable table;
  private volatile StoreState applied = StoreState.INITIAL;

  /** See {@link LeaderStamp} for {@code wallClock} and {@code configuredFloor}. */
  public LeaseStateMachine(
      DataDirectory directory,
      LeaseMachine machine,
      BatchCodec batches,
      LeaderClock.Leadership leadership,
      Ticker ticker,
      Clock wallClock,
      long configuredFloor,
      Supplier<Listener> listener) {
    this.directory = directory;
    this.snapshots = directory.snapshots(ticker);
    this.machine = machine;
    this.entries = new EntryCodec(batches);
    this.clock = new LeaderClock(leadership, () -> applied.leaseTimeNanos(), ticker);
    this.stamp =
        new LeaderStamp(
            directory, batches, entries, clock, wallClock, configuredFloor, () -> applied);
    this.fatalErrors = new FatalErrorHandler(directory, why -> listener.get().failed(why));
    this.listener = listener;
  }

  /** Receives events on Ratis' threads; must not block. */
  public interface Listener {

    /** The local server is about to start from its data directory. */
    void begins(RaftServer server, RaftGroupId group) throws IOException;

    /** The table has been opened, at the start or from a snapshot, and is about to be used. */
    default void opened() {}

    /** An entry of this size is about to be applied or skipped. On the apply thread. */
    void read(int bytes);

    /** An entry that this leader received is about to be {@link #applied}. On the apply thread. */
    default void proposedBy(ProposerTag member, EntryOutcome outcome) {}

    /** An entry has been applied. On the apply thread. */
    void applied(long index, EntryOutcome outcome);

    /** The leader's snapshot is complete, and about to be published. Under the server's monitor. */
    default void replacing() {}

    /** The table has been replaced by a snapshot. On the apply thread. */
    void replaced(long index);

    /** An entry without a batch was skipped. On the apply thread. */
    void passed(long index);

    /** This node has become a ready leader. On the apply thread, between two entries. */
    void leads();

    /** A member has queried this leader, and may be waiting for the commit index. */
    default void queried() {}

    /** Responds to a request of another member's {@link ReadIndex}. */
    default CompletableFuture<Message> confirmRead(Message request) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** This node has lost leadership. */
    void follows();

    /** The leader has changed; empty if it is unknown. */
    void leaderChanged(Optional<String> leader);

    /** This member must stop. Called at most once, on any thread. */
    void failed(String why);
  }

  public LeaderClock clock() {
    return clock;
  }

  public LeaderStamp stamp() {
    return stamp;
  }

  public StoreState appliedState() {
    return applied;
  }

  public boolean isGateOpen() {
    return applied.memory().isGateOpen();
  }

  /** See {@link NodeIdentity#passGate}. Stops this member, and returns false, if that fails. */
  public boolean passGate() {
    try {
      directory.identity().passGate();
      return true;
    } catch (IOException e) {
      fatalErrors.fail("this member cannot write " + NodeIdentity.FILE, e);
      return false;
    }
  }

  public FatalErrorHandler fatalErrors() {
    return fatalErrors;
  }

  /** Opens a view of the table, which has to be closed. */
  public TableReader reader() {
    return table().reader();
  }

  /** Returns the last applied index, including entries without a batch. */
  public long appliedIndex() {
    RocksLeaseTable current = table;
    long inTable = current == null ? 0 : current.appliedIndex();
    return Math.max(inTable, getLastAppliedTermIndex().getIndex());
  }

  public SnapshotFiles snapshots() {
    return snapshots;
  }

  /**
   * Returns the table, of which a snapshot may be taken on any thread.
   *
   * @throws IllegalStateException while there is none
   */
  public RocksLeaseTable table() {
    RocksLeaseTable current = table;
    if (current == null) {
      throw new IllegalStateException("the table is not open");
    }
    return current;
  }

  // Lifecycle

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    getLifeCycle()
        .startAndTransition(
            () -> {
              listener.get().begins(server, group);
              // Ratis has created or loaded its state, but has not voted yet.
              directory.protectVotes(storage);
              directory.identity().joined();
              snapshots.init(storage);
              openTable();
            },
            IOException.class);
  }

  private void openTable() throws IOException {
    RocksLeaseTable opened = new TableOpening(directory, snapshots).open();
    table = opened;
    applied = opened.state();
    // Ratis replays from the snapshot; entries already in the table are skipped.
    setLastAppliedTermIndex(snapshots.latest().orElse(TermIndex.INITIAL_VALUE));
    listener.get().opened();
  }

  /** The leader is about to replace the snapshots; the apply thread will reinitialize. */
  @Override
  public void pause() {
    snapshots.replacing();
    try {
      listener.get().replacing();
    } catch (UncheckedIOException e) {
      fatalErrors.fail("this member cannot install the leader's snapshot", e);
      throw e;
    }
    if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      getLifeCycle()
          .startAndTransition(
              () -> {
                snapshots.replaced();
                directory.configurationFile().adoptStaged();
                RocksLeaseTable replaced = table;
                if (replaced != null) {
                  replaced.close();
                }
                snapshots.install(directory.table());
                openTable();
                snapshots.installed();
              },
              IOException.class);
    } catch (IOException | RuntimeException e) {
      fatalErrors.fail("this member cannot install the leader's snapshot", e);
      throw e;
    }
    long index = table().appliedIndex();
    LOG.info("snapshot of the leader installed at index {}", index);
    listener.get().replaced(index);
  }

  /** Called after the last entry has been applied. */
  @Override
  public void close() throws IOException {
    getLifeCycle()
        .checkStateAndClose(() -> {
          RocksLeaseTable current = table;
          if (current != null) {
            current.close();
          }
        });
  }

  @Override
  public DataApi data() {
    return directory.logEvents();
  }

  // On the leader

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    TransactionContext.Builder context =
        TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
    try {
      LeaderStamp.Draft entry = stamp.on(request.getMessage());
      return context.setLogData(entry.bytes()).setStateMachineContext(entry.batch()).build();
    } catch (MalformedBatchException
        | LeaderStamp.RefusedBatchException
        | LeaderClock.NotLeadingException e) {
      return context.build().setException(e);
    }
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    RaftClientRequest request = transaction.getClientRequest();
    if (request != null && request.getMessage() instanceof ProposedMessage proposed) {
      proposed.appending();
    }
    return transaction;
  }

  // On every member

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    long index = entry.getIndex();
    listener.get().read(entry.getStateMachineLogEntry().getLogData().size());
    try {
      return CompletableFuture.completedFuture(apply(transaction, entry.getTerm(), index));
    } catch (TableException | Error e) {
      fatalErrors.fail("this member cannot apply entry " + index, e);
      throw e;
    } catch (RuntimeException e) {
      // The next start would apply the same entry.
      fatalErrors.failPermanently("this member cannot apply entry " + index, e);
      throw e;
    }
  }

  private Message apply(TransactionContext transaction, long term, long index) {
    RocksLeaseTable current = table();
    if (index <= current.appliedIndex()) {
      updateLastAppliedTermIndex(term, index);
      return Message.EMPTY;
    }
    StampedBatch stamped = stampedBatch(transaction, index);
    EntryOutcome outcome =
        machine.applyAll(current, stamped.batches(), stamped.entryAt(term, index));
    boolean isFirst = current.appliedIndex() == 0;
    current.write(outcome.changes(), term, index);
    if (isFirst) {
      // Persist the first entry, so that the table reveals a lost log even after a crash.
      current.flush();
    }
    applied = current.state();
    updateLastAppliedTermIndex(term, index);
    RaftClientRequest request = transaction.getClientRequest();
    if (request != null) {
      listener.get().proposedBy(ProposerTag.of(request.getClientId()), outcome);
    }
    listener.get().applied(index, outcome);
    return response(request, outcome.replies());
  }

  /**
   * Returns an empty response unless the proposal was forwarded; a local one gets its replies
   * directly. This saves memory: Ratis' retry cache retains each response for seconds, on every
   * member, although no call id is ever reused.
   */
  private static Message response(@Nullable RaftClientRequest request, List<BatchReply> replies) {
    if (request == null) {
      return Message.EMPTY;
    }
    if (request.getMessage() instanceof ProposedMessage proposed) {
      proposed.applied(replies);
      return Message.EMPTY;
    }
    return new ReplyMessage(replies);
  }

  /** The leader reuses the batch that it has already decoded. */
  private StampedBatch stampedBatch(TransactionContext transaction, long index) {
    if (transaction.getStateMachineContext() instanceof StampedBatch stamped) {
      return stamped;
    }
    return entries.decode(index, transaction.getLogEntry().getStateMachineLogEntry().getLogData());
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    updateLastAppliedTermIndex(term, index);
    listener.get().passed(index);
  }

  @Override
  public CompletableFuture<Message> query(Message question) {
    // The response only confirms leadership, which Ratis has already checked.
    listener.get().queried();
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public CompletableFuture<Message> queryStale(Message request, long minIndex) {
    return listener.get().confirmRead(request);
  }

  // Snapshots

  /**
   * Only reports the latest snapshot; {@link io.leasehold.store.member.storage.SnapshotTaker} takes
   * them.
   */
  @Override
  public long takeSnapshot() {
    return snapshots.latest().map(TermIndex::getIndex).orElse(RaftLog.INVALID_LOG_INDEX);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  // Ratis events

  @Override
  public void notifyLeaderReady() {
    try {
      listener.get().leads();
    } catch (TableException e) {
      // Not rethrown: Ratis' apply thread never ends if it fails while a close is waiting for it.
      fatalErrors.fail("this member cannot read its table", e);
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    listener.get().follows();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
    listener.get().leaderChanged(Optional.ofNullable(leader).map(PeerIdentity::nameOf));
  }

  /** Ratis shuts down a single group when this member has been removed from it. */
  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
    if (!allServers) {
      fatalErrors.dismissed();
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    fatalErrors.fail("this member cannot write its log", cause);
  }
}
