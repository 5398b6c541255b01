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

/** Assembles a replica's status and metrics from local state. Thread-safe. */
record ReplicaReport(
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

  /** Returns the known leader; always empty once the replica has stopped. */
  Optional<String> leader() {
    return isOver() ? Optional.empty() : local.leader();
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

  /** A stopped replica reports only its failure, because warnings may be stale. */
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
