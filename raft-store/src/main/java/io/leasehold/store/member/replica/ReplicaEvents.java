package io.leasehold.store.member.replica;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.member.expiry.ExpiryLog;
import io.leasehold.store.member.expiry.ExpiryProposer;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.patches.replication.LogAppenders;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.Proposer;
import io.leasehold.store.member.ratis.ProposerTag;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.SnapshotSchedule;
import io.leasehold.store.member.storage.table.TableReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/** Dispatches the state machine's events to the replica's components. Thread-safe. */
final class ReplicaEvents implements LeaseStateMachine.Listener {

  private final String node;
  private final NodeTimer timer;
  private final LocalServer local;
  private final LeaseStateMachine stateMachine;
  private final Roster roster;
  private final Membership membership;
  private final Proposer proposer;
  private final LogAppenders appenders;
  private final ExpiryProposer expiry;
  private final ExpiryLog expiryLog;
  private final SnapshotSchedule snapshotSchedule;
  private final WatchHub watchers;
  private final Accounts accounts;
  private final ReplicaReads reads;
  private final Function<Message, CompletableFuture<Message>> readRequests;
  private final LeaderAnnouncer leader;
  private final GateOpener gate;
  private final Consumer<String> stop;
  private final WaitingSessions waiting = new WaitingSessions();

  /**
   * @param stop stops the replica after a fatal error
   */
  ReplicaEvents(
      String node,
      NodeTimer timer,
      LocalServer local,
      LeaseStateMachine stateMachine,
      Roster roster,
      Membership membership,
      Proposer proposer,
      LogAppenders appenders,
      ExpiryProposer expiry,
      ExpiryLog expiryLog,
      SnapshotSchedule snapshotSchedule,
      WatchHub watchers,
      Accounts accounts,
      ReplicaReads reads,
      Function<Message, CompletableFuture<Message>> readRequests,
      LeaderAnnouncer leader,
      GateOpener gate,
      Consumer<String> stop) {
    this.node = node;
    this.timer = timer;
    this.local = local;
    this.stateMachine = stateMachine;
    this.roster = roster;
    this.membership = membership;
    this.proposer = proposer;
    this.appenders = appenders;
    this.expiry = expiry;
    this.expiryLog = expiryLog;
    this.snapshotSchedule = snapshotSchedule;
    this.watchers = watchers;
    this.accounts = accounts;
    this.reads = reads;
    this.readRequests = readRequests;
    this.leader = leader;
    this.gate = gate;
    this.stop = stop;
  }

  @Override
  public void begins(RaftServer server, RaftGroupId group) throws IOException {
    local.bind(server, group);
    local.correct();
    membership.follow();
  }

  @Override
  public void opened() {
    UsageScan.start(node, stateMachine.reader(), accounts);
    expiry.tableOpened((after, limit) -> {
      try (TableReader view = stateMachine.reader()) {
        return view.page("", after, limit);
      }
    });
  }

  @Override
  public void read(int bytes) {
    snapshotSchedule.applied(bytes);
  }

  @Override
  public void proposedBy(ProposerTag member, EntryOutcome outcome) {
    waiting.proposedBy(member, outcome);
  }

  @Override
  public void applied(long index, EntryOutcome outcome) {
    expiry.applied(outcome.changes());
    expiryLog.applied(index, outcome.events());
    accounts.applied(outcome.events());
    watchers.applied(index, outcome.events());
    reads.applied(index);
    if (appenders.hasFollowers()) {
      switch (CommitUrgency.of(outcome, node)) {
        case NOW ->
            appenders.tellCommit(index, peer -> concerns(outcome, PeerIdentity.nameOf(peer)));
        case SOON -> appenders.tellCommitSoon(index);
        case NONE -> {}
      }
    }
  }

  @Override
  public void queried() {
    appenders.tellCommitOnRequest(local.committedIndex());
  }

  @Override
  public CompletableFuture<Message> confirmRead(Message request) {
    return readRequests.apply(request);
  }

  private boolean concerns(EntryOutcome outcome, String member) {
    List<String> members = new ArrayList<>(roster.others());
    members.add(node);
    return CommitUrgency.concerns(outcome, holder -> waiting.mayUse(holder, member, members));
  }

  @Override
  public void replacing() {
    local.configurations().installing();
  }

  @Override
  public void replaced(long index) {
    snapshotSchedule.installed();
    watchers.replaced(index);
    reads.applied(index);
  }

  @Override
  public void passed(long index) {
    reads.applied(index);
  }

  @Override
  public void leads() {
    waiting.clear();
    try (TableReader view = stateMachine.reader()) {
      expiry.lead(view);
    }
    leader.refresh();
    timer.execute(this::commitTokenFloor);
    timer.execute(gate::tick);
  }

  /**
   * The next leader may not know this member's token floor, so it must be in the log early. At a
   * closed gate, the gate's entry carries it.
   */
  private void commitTokenFloor() {
    if (stateMachine.isGateOpen() && stateMachine.stamp().hasPendingFloor()) {
      var _ = proposer.proposeHere(Batch.ofStore(List.of())); // The next leader retries.
    }
  }

  @Override
  public void follows() {
    expiry.follow();
  }

  /** This node announces its own leadership only once it accepts batches. */
  @Override
  public void leaderChanged(Optional<String> current) {
    if (!current.equals(Optional.of(node))) {
      leader.refresh();
    }
  }

  @Override
  public void failed(String why) {
    stop.accept(why);
  }
}
