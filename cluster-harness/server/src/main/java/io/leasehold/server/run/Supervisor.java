package io.leasehold.server.run;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Decides when a job is terminated and when it is killed. One thread calls {@link #poll}. */
final class Supervisor {

  /** The fraction of the TTL between SIGTERM and SIGKILL after a loss. */
  static final double LOSS_GRACE = 0.1;

  enum State {
    RUNNING,
    /** The job is gone, and the lease was held throughout. */
    FINISHED,
    /** As {@link #FINISHED}, but background jobs outlasted their time and were stopped. */
    CUT_SHORT,
    /** The job is gone, but the lease was lost first. */
    LOST
  }

  private final Lease lease;
  private final Job job;
  private final Ticker ticker;
  private final long killAfterNanos;
  private final long lossGraceNanos;

  private volatile boolean alreadyFree;
  private long lastHeldNanos;
  private boolean exited;
  private long exitedNanos;
  private boolean cutShort;
  private List<String> overdueJobs = List.of();
  private boolean terminated;
  private boolean stopping;
  private long stoppingNanos;

  /**
   * @param killAfter the time for background jobs after the command's exit, and the time between
   *     the first signal and SIGKILL while the lease is held
   */
  Supervisor(Lease lease, Job job, Ticker ticker, Duration killAfter) {
    this.lease = lease;
    this.job = job;
    this.ticker = ticker;
    this.killAfterNanos = TimeUnit.NANOSECONDS.convert(killAfter);
    this.lossGraceNanos = lossGraceNanos(lease);
    // Backdated, so that a loss has no grace period until a poll has found the lease held.
    this.lastHeldNanos = ticker.nanos() - lossGraceNanos;
  }

  /** Cancels the grace period if the store has already freed the lease. Safe on any thread. */
  void lost(LeaseLost.Reason reason) {
    alreadyFree = reason != LeaseLost.Reason.UNREACHABLE && reason != LeaseLost.Reason.REVOKED;
  }

  /**
   * Describes the processes that caused {@link State#CUT_SHORT}, as they were before any signal.
   */
  List<String> overdueJobs() {
    return overdueJobs;
  }

  /** Returns how long the job may run without another renewal, or zero after a loss. */
  static Duration timeLeft(Lease lease) {
    Duration remaining = lease.remaining();
    return remaining.isZero() ? remaining : remaining.plusNanos(lossGraceNanos(lease));
  }

  private static long lossGraceNanos(Lease lease) {
    return (long) (lease.settings().ttl().toNanos() * LOSS_GRACE);
  }

  /**
   * @param stopRequested whether the job has received a signal that asks it to shut down
   */
  State poll(boolean stopRequested) {
    long nowNanos = ticker.nanos();
    boolean held = lease.checkAlive();
    if (held) {
      lastHeldNanos = nowNanos;
    }
    if (!exited && job.hasExited()) {
      exited = true;
      exitedNanos = nowNanos;
    }
    if (held && !stopRequested && !stopping && (!exited || job.hasBackgroundJobs())) {
      if (!exited || nowNanos - exitedNanos < killAfterNanos) {
        return State.RUNNING;
      }
      cutShort = true;
      overdueJobs = job.describeBackgroundJobs();
    }
    // Counted from the last successful check, so that a pause of this process uses up the grace.
    boolean overdue = !held && (alreadyFree || nowNanos - lastHeldNanos >= lossGraceNanos);
    if (overdue || (stopping && nowNanos - stoppingNanos >= killAfterNanos)) {
      job.kill();
    } else if (!terminated && !(held && job.isShuttingDown())) {
      terminated = true;
      job.terminate();
    }
    if (!stopping) {
      stopping = true;
      stoppingNanos = nowNanos;
    }
    if (!job.isGone()) {
      return State.RUNNING;
    }
    if (!lease.checkAlive()) {
      return State.LOST;
    }
    return cutShort ? State.CUT_SHORT : State.FINISHED;
  }
}
