package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import io.leasehold.harness.check.history.HistoryHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Injects one fault at a time, each after the cluster has recovered from the previous one. A
 * majority thus stays healthy, and the checker can demand that it keeps working. Confined to the
 * run's thread.
 */
final class SerialFaults {

  /** The checker's settle time, and the time until a member records that it has caught up. */
  private static final long QUIET_NANOS =
      HistoryHeader.Parameters.defaults().settleNanos() + Duration.ofSeconds(3).toNanos();

  /** The longest time that a stopped leader stays down while the others have no leader. */
  private static final long ELECTION_LIMIT_NANOS = Duration.ofSeconds(10).toNanos();

  private final Queue<Planned> pending;
  private final FaultRunner faults;
  private final ChaosCluster cluster;
  private final RunLog log;

  private @Nullable Planned active;
  private boolean prepared;
  private long activeUntil;
  private long quietUntil;

  /** The index that all members must apply after a fault; 0 until all nodes are ready. */
  private long catchUpIndex;

  private boolean caughtUp;

  SerialFaults(List<Planned> plan, FaultRunner faults, ChaosCluster cluster, RunLog log) {
    this.pending = new ArrayDeque<>(plan);
    this.faults = faults;
    this.cluster = cluster;
    this.log = log;
    this.quietUntil = log.now() + QUIET_NANOS;
  }

  /** Ends the active fault or begins the next one, if that is due. */
  void poll() throws IOException {
    if (active != null) {
      endIfDue(active);
    } else if (!hasRecovered()) {
      quietUntil = log.now() + QUIET_NANOS;
    } else if (!pending.isEmpty() && (log.now() >= quietUntil || isTransfer(pending.element()))) {
      active = pending.remove();
      prepared = active.isPreparation();
      faults.begin(active);
      activeUntil = log.now() + active.length().toNanos();
    }
  }

  private boolean hasRecovered() {
    if (!faults.isIdle() || !cluster.nodes().stream().allMatch(ChaosNode::isReady)) {
      catchUpIndex = 0;
      caughtUp = false;
    } else if (!caughtUp) {
      LongSummaryStatistics applied =
          cluster.members().stream().mapToLong(ChaosNode::appliedIndex).summaryStatistics();
      if (catchUpIndex == 0) {
        catchUpIndex = applied.getMax() + 1;
      }
      caughtUp = applied.getMin() >= catchUpIndex;
    }
    return caughtUp;
  }

  private void endIfDue(Planned fault) throws IOException {
    if (log.now() < activeUntil || (fault.targetsLeader() && awaitsElection())) {
      return;
    }
    faults.end(fault);
    active = null;
    if (!isTransfer(fault)) {
      catchUpIndex = 0;
      caughtUp = false;
      quietUntil = log.now() + QUIET_NANOS;
    }
  }

  private boolean awaitsElection() {
    return log.now() < activeUntil + ELECTION_LIMIT_NANOS
        && cluster.members().stream().noneMatch(member -> member.isReady() && member.leads());
  }

  /** A transfer impairs no member, so it needs no quiet time. */
  private static boolean isTransfer(Planned fault) {
    return fault.kind() == FaultKind.TRANSFER;
  }

  /** Whether a fault is active, or has been prepared. */
  boolean isBusy() {
    return active != null || prepared;
  }
}
