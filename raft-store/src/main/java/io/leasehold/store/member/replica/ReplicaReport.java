package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.store.Member;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.expiry.StalledExpiryWarning;
import io.leasehold.store.member.files.SyncTimes;
import io.leasehold.store.member.health.BlockedServerWarning;
import io.leasehold.store.member.health.DiskStallDetector;
import io.leasehold.store.member.health.MissingFilesWarning;
import io.leasehold.store.member.health.SlowLeaderDetector;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.peers.Reconnector;
import io.leasehold.store.member.peers.ReplicaCondition;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.peers.Routes;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.ReportedRole;
import io.leasehold.store.member.storage.DiskMeasure;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.member.storage.SnapshotSchedule;
import io.leasehold.store.member.storage.SnapshotTaker;
import io.leasehold.store.protocol.QuorumView;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.store.tls.MemberTls;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/** Assembles a replica's status and metrics from local state. Thread-safe. */
record ReplicaReport(
    StoreConfig config,
    LocalServer local,
    LeaseStateMachine stateMachine,
    Roster roster,
    Membership membership,
    Routes routes,
    Reconnector reconnector,
    DiskStallDetector diskStalls,
    MissingFilesWarning missingFiles,
    BlockedServerWarning blocked,
    StalledExpiryWarning stalledExpiry,
    SlowLeaderDetector slowLeader,
    SyncTimes syncTimes,
    Optional<MemberTls> tls,
    SnapshotSchedule snapshotSchedule,
    SnapshotTaker snapshots,
    DiskMeasure diskMeasure,
    UsageMonitor usage,
    Supervisor supervisor,
    BooleanSupplier closing,
    BooleanSupplier closed) {

  /** Returns the known leader, which is this node only while it is confirmed. */
  Optional<String> leader() {
    return role().leader();
  }

  private ReportedRole role() {
    return isOver()
        ? new ReportedRole(StoreStatus.Role.FOLLOWER, Optional.empty(), local.term())
        : ReportedRole.of(config.nodeId(), local, config.electionTimeoutMax());
  }

  /** Whether the replica has stopped. */
  boolean isOver() {
    return failure().isPresent() || !local.isAlive();
  }

  /** Returns why the replica has stopped or is stopping permanently, if so. */
  Optional<String> failure() {
    return closed.getAsBoolean()
        ? Optional.of("the node is closed")
        : stateMachine.fatalErrors().reason().or(supervisor::failure);
  }

  /** Returns why the replica is temporarily not serving, if so. */
  Optional<String> waitsFor() {
    return local.isAlive()
        ? membership.waitsFor()
        : Optional.of(
            "the Raft server has stopped; asking the other members whether this node was removed");
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#status}. */
  StoreStatus status() {
    ReportedRole role = role();
    return new StoreStatus(
        config.nodeId(),
        role.role(),
        role.leader(),
        role.term(),
        stateMachine.appliedIndex(),
        stateMachine.appliedState().leaseTimeNanos(),
        roster.members(),
        roster.listeners(),
        failure().isPresent() ? Optional.empty() : waitsFor(),
        warning(),
        isOver() ? Map.of() : membership.warnings(),
        failure(),
        stateMachine.fatalErrors().isDismissal());
  }

  /**
   * Returns only the most urgent warning, which hides the others. A stopped replica reports only
   * its failure, because warnings may be stale.
   */
  private Optional<String> warning() {
    if (isOver()) {
      return Optional.empty();
    }
    long behind = entriesBehind();
    var _ = diskMeasure.use(true);
    // No other warning may hide these two: some advise a restart, and other members read them.
    // Missing files come first, because the remedy for a damaged table is a restart too.
    Optional<String> damage = missingFiles.warning().or(snapshots::warning);
    return Stream.concat(membership.callerWarning().stream(), damage.stream())
        .reduce((first, second) -> first + "; " + second)
        .or(diskStalls::warning)
        .or(blocked::warning)
        .or(stalledExpiry::warning)
        .or(snapshots::lastFailure)
        .or(diskMeasure::warning)
        .or(() -> tls.flatMap(MemberTls::warning))
        .or(() -> Membership.warning(behind))
        .or(diskStalls::slowWarning)
        .or(slowLeader::warning)
        .or(ReplicaReport::logWarning)
        .or(stateMachine.stamp()::floorWarning)
        .or(usage::warning);
  }

  private static Optional<String> logWarning() {
    return LogQueue.SHARED.isBlocked()
        ? Optional.of("the log is blocked, so lines are late or dropped; check its console or disk")
        : Optional.empty();
  }

  /** Takes no lock that a stalled disk could hold. Omits details, because non-members may ask. */
  ReplicaCondition condition() {
    return new ReplicaCondition(
        stateMachine.appliedIndex(),
        // The peers then stop counting this member towards the failure tolerance. Its own view
        // still lists it as healthy, which shows a membership change that it can append.
        problem()
            .or(() ->
                missingFiles.warning().map(_ -> "has lost files that it needs for a restart")),
        syncTimes.slowest(),
        syncTimes.median(),
        diskStalls.avoidsLeadership() || hasDamagedTable(),
        hasDamagedTable(),
        slowLeader.report());
  }

  private boolean hasDamagedTable() {
    return snapshots.warning().isPresent();
  }

  private Optional<String> problem() {
    Optional<String> leader = leader();
    if (closing.getAsBoolean()) {
      return Optional.of("is shutting down");
    } else if (isOver()) {
      return Optional.of("has stopped serving");
    } else if (diskStalls.isStalled()) {
      return Optional.of("has a stalled disk");
    } else if (blocked.warning().isPresent()) {
      return Optional.of("has a blocked Raft server");
    } else if (!local.isBound() || waitsFor().isPresent()) {
      return Optional.of("is not serving yet");
    } else if (leader.isEmpty()) {
      return Optional.of("knows no leader");
    }
    return leader.filter(membership.watch()::isSilent).map(_ -> "cannot reach the leader");
  }

  /** Returns the view as of the latest poll; empty unless the replica is running in a group. */
  Optional<QuorumView> quorum() {
    return quorum(routes.connected().keySet().stream().map(Member::id).toList());
  }

  private Optional<QuorumView> quorum(Collection<String> reachable) {
    if (!local.isBound() || isOver()) {
      return Optional.empty();
    }
    Set<String> healthy = new HashSet<>();
    reachable.stream().filter(membership.watch()::isHealthy).forEach(healthy::add);
    if (problem().isEmpty()) {
      healthy.add(config.nodeId());
    }
    RaftConfiguration members = local.division().getRaftConf();
    return Optional.of(
        new QuorumView(
            local.division().getMemberId().getGroupId().getUuid().toString(),
            names(members.getCurrentPeers(RaftPeerRole.FOLLOWER)),
            names(members.getPreviousPeers(RaftPeerRole.FOLLOWER)),
            healthy));
  }

  /**
   * Returns the voters' names. A replaced voter gets a distinct name, so that it does not count as
   * healthy when its successor is.
   */
  private Set<String> names(Collection<RaftPeer> voters) {
    Set<String> names = new HashSet<>();
    for (RaftPeer voter : voters) {
      String name = PeerIdentity.nameOf(voter.getId());
      names.add(roster.peer(name).equals(voter.getId()) ? name : "former " + voter.getId());
    }
    return names;
  }

  /**
   * Like {@link #quorum}, but first checks new connections to the other voters, and those that Raft
   * will use. Never fails.
   */
  CompletableFuture<Optional<QuorumView>> pollQuorum() {
    return quorum().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : membership
            .polls()
            .connectToVoters()
            .thenCompose(reconnector::confirm)
            .exceptionally(_ -> Set.of())
            .thenApply(this::quorum);
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#failureTolerance}. */
  int failureTolerance() {
    return quorum()
        .filter(_ -> leader().isPresent() && waitsFor().isEmpty())
        .map(view -> view.failureTolerance(counted(view)))
        .orElse(QuorumView.NO_QUORUM);
  }

  private Set<String> counted(QuorumView view) {
    Set<String> counted = new HashSet<>(view.healthy());
    counted.removeIf(membership.watch()::hasDamagedTable);
    if (missingFiles.warning().isPresent() || hasDamagedTable()) {
      counted.remove(config.nodeId());
    }
    return counted;
  }

  private long entriesBehind() {
    return isOver() ? 0 : Math.max(0, local.committedIndex() - stateMachine.appliedIndex());
  }

  /** See {@link io.leasehold.store.protocol.LeaseStore#figures}. */
  StoreFigures figures() {
    StoreState state = stateMachine.appliedState();
    SnapshotSchedule.Taken taken = snapshotSchedule.sinceStart();
    boolean over = isOver();
    return new StoreFigures(
        entriesBehind(),
        state.leases(),
        state.sessions(),
        state.memory().checkpoints(),
        snapshotSchedule.age(),
        taken.count(),
        taken.took(),
        over ? Duration.ZERO : diskStalls.stallDuration(),
        diskMeasure.use(!over));
  }
}
