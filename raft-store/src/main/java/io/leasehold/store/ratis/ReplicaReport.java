package io.leasehold.store.ratis;

import io.leasehold.store.StoreConfig;
import io.leasehold.store.StoreFigures;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.folder.DiskMeasure;
import io.leasehold.store.folder.SnapshotSchedule;
import io.leasehold.store.folder.SnapshotTaker;
import io.leasehold.store.guard.MemberTls;
import io.leasehold.store.members.Membership;
import io.leasehold.store.members.Roster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** How a replica is, as far as it knows itself. Safe for many threads. */
final class ReplicaReport {

  private final StoreConfig config;
  private final LocalServer local;
  private final LeaseStateMachine stateMachine;
  private final Roster roster;
  private final Membership membership;
  private final DiskStallDetector diskStalls;
  private final Optional<MemberTls> tls;
  private final SnapshotSchedule snapshotSchedule;
  private final SnapshotTaker snapshots;
  private final DiskMeasure diskMeasure;
  private final Supervisor supervisor;
  private final BooleanSupplier closed;

  /**
   * @param closed whether the replica was closed
   */
  ReplicaReport(
      StoreConfig config,
      LocalServer local,
      LeaseStateMachine stateMachine,
      Roster roster,
      Membership membership,
      DiskStallDetector diskStalls,
      Optional<MemberTls> tls,
      SnapshotSchedule snapshotSchedule,
      SnapshotTaker snapshots,
      DiskMeasure diskMeasure,
      Supervisor supervisor,
      BooleanSupplier closed) {
    this.config = config;
    this.local = local;
    this.stateMachine = stateMachine;
    this.roster = roster;
    this.membership = membership;
    this.diskStalls = diskStalls;
    this.tls = tls;
    this.snapshotSchedule = snapshotSchedule;
    this.snapshots = snapshots;
    this.diskMeasure = diskMeasure;
    this.supervisor = supervisor;
    this.closed = closed;
  }

  /** Whom this node follows; nobody once it has stopped, whatever the server remembers. */
  Optional<String> leader() {
    return isOver() ? Optional.empty() : local.leader();
  }

  /** Whether it takes no part in its group any more. */
  boolean isOver() {
    return failure().isPresent() || !local.isAlive();
  }

  /** Why this replica has stopped for good, or soon will have; empty while it serves. */
  Optional<String> failure() {
    return closed.getAsBoolean()
        ? Optional.of("the node is closed")
        : stateMachine.fatalErrors().reason().or(supervisor::failure);
  }

  /** Why it does not serve yet, or for a moment, and what to do; empty while it serves. */
  Optional<String> waitsFor() {
    return local.isAlive()
        ? membership.waitsFor()
        : Optional.of(
            "the Raft server has stopped; asking the other members whether this node was removed");
  }

  /** See {@link io.leasehold.store.LeaseStore#status}. */
  StoreStatus status() {
    return new StoreStatus(
        config.nodeId(),
        isOver() ? StoreStatus.Role.FOLLOWER : local.role(),
        leader(),
        local.term(),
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

  /** Once it has stopped there is its failure, and what was found before may not be so any more. */
  private Optional<String> warning() {
    if (isOver()) {
      return Optional.empty();
    }
    long behind = entriesBehind();
    var unused = diskMeasure.use(true);
    return snapshots
        .warning()
        .or(diskStalls::warning)
        .or(snapshots::lastFailure)
        .or(diskMeasure::warning)
        .or(() -> tls.flatMap(MemberTls::warning))
        .or(() -> Membership.warning(behind));
  }

  private long entriesBehind() {
    return isOver() ? 0 : Math.max(0, local.committedIndex() - stateMachine.appliedIndex());
  }

  /** See {@link io.leasehold.store.LeaseStore#figures}. */
  StoreFigures figures() {
    StoreState state = stateMachine.appliedState();
    SnapshotSchedule.Taken taken = snapshotSchedule.sinceStart();
    boolean over = isOver();
    return new StoreFigures(
        entriesBehind(),
        state.leases(),
        state.sessions(),
        snapshotSchedule.age(),
        taken.count(),
        taken.took(),
        over ? Duration.ZERO : diskStalls.stallDuration(),
        diskMeasure.use(!over));
  }
}
