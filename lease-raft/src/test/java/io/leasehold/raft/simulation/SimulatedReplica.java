package io.leasehold.raft.simulation;

import io.leasehold.Subscription;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.member.expiry.LeaderDuties;
import io.leasehold.store.member.ratis.ReadIndex;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import io.leasehold.store.protocol.ProposeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a member, which runs the real state machine on its own table. Every member
 * applies committed entries. While it considers itself the leader, it also timestamps and appends
 * entries, opens the gate and proposes expiries. Confined to the simulation's thread; all methods
 * except reads must be called in the member's process.
 */
final class SimulatedReplica {

  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);
  private static final long CATCH_UP_BY_SNAPSHOT = 20;
  private static final List<Batch> OPEN_GATE =
      List.of(Batch.ofStore(List.of(new Command.OpenGate())));

  private final SimulatedGroup group;
  private final SimulatedProcess process;
  private final String node;
  private final LeaderDuties duties;
  private final SimulatedReads reads;
  private final List<Watcher> watchers = new ArrayList<>();
  private final TreeMap<Long, Pending> pending = new TreeMap<>();
  private final List<BiConsumer<@Nullable List<BatchReply>, @Nullable ProposeException>> stranded =
      new ArrayList<>();
  private final TreeMap<Long, List<Consumer<MapLeaseTable>>> readers = new TreeMap<>();
  private MapLeaseTable table;
  private long applied;
  private long knownTerm;
  private Optional<String> knownLeader = Optional.empty();
  private long leadsInTerm;
  private long readyFrom;
  private long gateAppendedInTerm;
  private boolean dutiesStarted;

  SimulatedReplica(SimulatedGroup group, SimulatedProcess process, MapLeaseTable durable) {
    this.group = group;
    this.process = process;
    this.node = process.node();
    this.table = durable;
    this.applied = durable.appliedIndex();
    this.reads = new SimulatedReads(group, this);
    this.duties =
        new LeaderDuties(
            () -> knownTerm,
            this::isReady,
            () -> table.state().leaseTimeNanos(),
            process::monotonicNanos,
            process,
            () -> table,
            this::proposeToItself);
  }

  // In any role

  SimulatedProcess process() {
    return process;
  }

  String node() {
    return node;
  }

  MapLeaseTable table() {
    return table;
  }

  long applied() {
    return applied;
  }

  Optional<String> knownLeader() {
    return knownLeader;
  }

  long knownTerm() {
    return knownTerm;
  }

  SimulatedReads reads() {
    return reads;
  }

  /** Returns this member's commit if it considers itself a ready leader, even if it is deposed. */
  Optional<ReadIndex.Commit> commit() {
    return isReady() && isGateOpen() && group.termOf(node) == leadsInTerm
        ? duties.read().map(now -> new ReadIndex.Commit(leadsInTerm, applied, now.nanos()))
        : Optional.empty();
  }

  boolean considersItselfLeader() {
    return leadsInTerm != 0;
  }

  private boolean isReady() {
    return leadsInTerm != 0 && applied >= readyFrom;
  }

  Subscription watch(Watcher watcher) {
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  /** Reads the table once everything up to an index has been applied. */
  void readAt(long index, Consumer<MapLeaseTable> reader) {
    if (applied >= index) {
      reader.accept(table);
    } else {
      readers.computeIfAbsent(index, _ -> new ArrayList<>()).add(reader);
    }
  }

  // As leader

  /** Becomes the leader, which is ready once it has applied the first entry of its term. */
  void lead(long term, long firstOfTerm) {
    if (term < knownTerm) {
      return;
    }
    stepDown();
    knownTerm = term;
    knownLeader = Optional.of(node);
    leadsInTerm = term;
    readyFrom = firstOfTerm;
    notifyLeaderChanged();
    heartbeat(term);
  }

  /** Handles a proposal. The response callback is not guaranteed to be called. */
  void receive(
      List<Batch> batches,
      BiConsumer<@Nullable List<BatchReply>, @Nullable ProposeException> callback) {
    if (!isReady()) {
      callback.accept(null, new ProposeException("this member is not the leader", true, null));
      return;
    }
    Optional<LeaderDuties.Reading> stamp = duties.read();
    if (stamp.isEmpty()) {
      callback.accept(null, new ProposeException("this member is not the leader", true, null));
      return;
    }
    if (!group.allMembersRead(batches)) {
      group.world().count(Occurrence.LARGE_SESSION_FORMAT_REJECTED);
      callback.accept(null, new ProposeException("a member cannot read this batch", true, null));
      return;
    }
    long stampedAt = group.world().nanos();
    // As in Ratis: stamped first, appended later, and perhaps in a later term.
    group
        .world()
        .after(
            group.appendDelayNanos(),
            () -> process.run(() -> append(batches, stamp.get(), stampedAt, callback)));
  }

  private CompletableFuture<BatchReply> proposeToItself(Batch batch) {
    CompletableFuture<BatchReply> result = new CompletableFuture<>();
    receive(
        List.of(batch),
        (reply, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else {
            result.complete(reply.getFirst());
          }
        });
    group.mayForward(node, batch);
    return result;
  }

  private void append(
      List<Batch> batches,
      LeaderDuties.Reading stamp,
      long stampedAt,
      BiConsumer<@Nullable List<BatchReply>, @Nullable ProposeException> callback) {
    if (!isReady()) {
      callback.accept(
          null, new ProposeException("this member is no longer the leader", true, null));
      return;
    }
    long floor = table.state().lastToken() == 0 ? group.wallSeconds(node) << 20 : 0;
    OptionalLong index = group.log().append(node, leadsInTerm, stamp, floor, batches, stampedAt);
    if (index.isEmpty()) {
      // A stale leader's entry is discarded. Its client is notified only when it steps down.
      stranded.add(callback);
      group.world().count(Occurrence.APPENDED_TO_NO_AVAIL);
      return;
    }
    if (stamp.term() != leadsInTerm) {
      group.world().count(Occurrence.STAMP_VOID);
    }
    pending.put(index.getAsLong(), new Pending(leadsInTerm, callback));
    commitSoon();
  }

  private void commitSoon() {
    long term = leadsInTerm;
    long index = group.log().size();
    group.world().after(group.roundTripNanos(), () -> process.run(() -> commit(term, index)));
  }

  private void commit(long term, long index) {
    if (leadsInTerm != term || !group.log().isLedBy(node, term) || !group.hasMajority(node)) {
      return;
    }
    if (index > group.log().committed()) {
      group.log().commit(index, term);
      applyUpTo(index);
      sendHeartbeats();
    }
  }

  private void heartbeat(long term) {
    if (leadsInTerm == term) {
      process.schedule(HEARTBEAT_INTERVAL, () -> heartbeat(term));
      openGate();
      if (group.log().committed() < group.log().size()) {
        commitSoon();
      }
      sendHeartbeats();
      duties.tick();
    }
  }

  boolean isGateOpen() {
    return table.state().memory().isGateOpen();
  }

  /**
   * Appends the gate's entry, once per term. Its timestamp is void and it has no append delay, so
   * that it draws no random number and a group of this release is never ready with a closed gate.
   */
  private void openGate() {
    if (gateAppendedInTerm != leadsInTerm && !isGateOpen() && group.allMembersRead(OPEN_GATE)) {
      gateAppendedInTerm = leadsInTerm;
      var _ =
          group.log().append(node, leadsInTerm, new LeaderDuties.Reading(0, 0), 0, OPEN_GATE, 0);
    }
  }

  /** Sends the term and the commit index to the other members. */
  private void sendHeartbeats() {
    long term = leadsInTerm;
    long committed = group.log().isLedBy(node, term) ? group.log().committed() : 0;
    group.toOthers(node, other -> other.onHeartbeat(node, term, committed));
  }

  // As follower

  /** Handles a leader's heartbeat. */
  void onHeartbeat(String leader, long term, long committed) {
    if (term < knownTerm) {
      return;
    }
    if (term > knownTerm || knownLeader.isEmpty()) {
      stepDown();
      knownTerm = term;
      group.enterTerm(node, term);
      knownLeader = Optional.of(leader);
      notifyLeaderChanged();
    }
    if (committed - applied > CATCH_UP_BY_SNAPSHOT && group.sendsSnapshots()) {
      install(leader);
    }
    applyUpTo(committed);
  }

  /** Handles an election timeout without contact with a leader. */
  void forgetLeader() {
    stepDown();
    knownLeader = Optional.empty();
    notifyLeaderChanged();
  }

  private void install(String leader) {
    MapLeaseTable snapshot = group.replica(leader).table();
    if (snapshot.appliedIndex() > applied) {
      table = snapshot.copy();
      applied = table.appliedIndex();
      group.world().count(Occurrence.SNAPSHOT_INSTALLED);
      group.world().log(() -> "%s gets a snapshot at %d".formatted(node, applied));
      List.copyOf(watchers).forEach(watcher -> watcher.replaced(applied));
      releaseReaders();
    }
  }

  private void stepDown() {
    leadsInTerm = 0;
    dutiesStarted = false;
    duties.follow();
    List<BiConsumer<@Nullable List<BatchReply>, @Nullable ProposeException>> failed =
        new ArrayList<>(stranded);
    pending.values().forEach(each -> failed.add(each.callback()));
    stranded.clear();
    pending.clear();
    ProposeException deposed =
        new ProposeException("this member stepped down; retry on another member", false, null);
    failed.forEach(callback -> callback.accept(null, deposed));
  }

  private void notifyLeaderChanged() {
    List.copyOf(watchers).forEach(watcher -> watcher.leaderChanged(knownLeader));
  }

  // Applying entries

  private void applyUpTo(long index) {
    while (applied < Math.min(index, group.log().committed())) {
      apply(group.log().at(applied + 1));
      if (isReady() && !dutiesStarted) {
        dutiesStarted = true;
        duties.lead(table);
      }
    }
    releaseReaders();
  }

  private void apply(SimulatedLog.LogEntry entry) {
    applied = entry.entry().index();
    if (entry.batches().isEmpty()) {
      return;
    }
    EntryOutcome outcome = group.machine().applyAll(table, entry.batches(), entry.entry());
    table.write(outcome.changes(), entry.entry().term(), applied);
    group.notifyApplied(this, entry, outcome);
    duties.applied(outcome.changes());
    Pending own = pending.remove(applied);
    if (own != null && own.term() == entry.entry().term()) {
      own.callback().accept(outcome.replies(), null);
    }
    if (!outcome.events().isEmpty()) {
      List.copyOf(watchers).forEach(watcher -> watcher.applied(applied, outcome.events()));
    }
  }

  private void releaseReaders() {
    while (!readers.isEmpty() && readers.firstKey() <= applied) {
      readers.pollFirstEntry().getValue().forEach(reader -> reader.accept(table));
    }
  }

  private record Pending(
      long term, BiConsumer<@Nullable List<BatchReply>, @Nullable ProposeException> callback) {}
}
