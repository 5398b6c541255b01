package io.leasehold.singleton;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One grant of a singleton's lease: its token and its loss. Thread-safe. */
final class Tenure {

  private static final String NOT_HELD = "the lease is no longer held";
  private static final String QUORUM_ADVICE =
      "; a grace needs a quorum, so stop servers after their clients, and embedded members together or one at a time";

  final Lease lease;
  final long token;

  /** Whether the work was asked to finish, as at the beginning of a grace. */
  volatile boolean finishing;

  private volatile boolean over;
  private volatile @Nullable String lossReason;
  private volatile @Nullable TaskRun run;

  Tenure(Lease lease, long token) {
    this.lease = lease;
    this.token = token;
  }

  /** Once false, stays false. */
  boolean isHeld() {
    if (!over && !(lease.checkAlive() && lease.fencingToken().orElse(-1) == token)) {
      over = true;
    }
    return !over;
  }

  /** Makes this the run to which a loss applies, even one that was reported already. */
  void add(TaskRun next) {
    run = next;
    String reason = lossReason;
    if (reason != null) {
      next.lose(reason);
    }
  }

  Optional<TaskRun> latestRun() {
    return Optional.ofNullable(run);
  }

  /**
   * Cancels the run on this thread if the loss is of this grant, as event queues may be blocked.
   */
  void lose(@Nullable LeaseLost lost) {
    if (lost != null && lost.fencingToken() == token && lossReason == null) {
      // During a grace, the usual cause is that the members have stopped.
      String reason =
          finishing && lost.reason() == LeaseLost.Reason.UNREACHABLE
              ? "the lease was not renewed in time" + QUORUM_ADVICE
              : lost.message();
      lossReason = reason;
      latestRun().ifPresent(it -> it.lose(reason));
    }
  }

  boolean isLost() {
    return lossReason != null;
  }

  /** Explains why the lease is not held, even if the provider has not reported a loss. */
  String explainLoss() {
    String reported = lossReason;
    return reported != null ? reported : NOT_HELD + (finishing ? QUORUM_ADVICE : "");
  }
}
