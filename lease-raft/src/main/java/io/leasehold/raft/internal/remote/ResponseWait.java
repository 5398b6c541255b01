package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import java.util.function.LongConsumer;

/**
 * Detects that the member does not serve one kind of request, commits or reads, within the failover
 * timeout. The timeout runs as two consecutive halves, so that one pause of this process does not
 * count against the member. Confined to the strand.
 */
final class ResponseWait {

  private final ClientRuntime runtime;
  private final FailoverBudget budget;
  private final LongConsumer onCheck;
  private final LazyAlarm alarm;
  private Phase phase = Phase.IDLE;
  private long halfNanos;
  private long slowUntilNanos;

  private enum Phase {
    IDLE,
    FIRST_HALF,
    SECOND_HALF,
    OVERDUE,
    /** Overdue, and the member serves no other client either. */
    STALLED
  }

  /**
   * @param onCheck is called after each half of the timeout, and periodically while the request is
   *     overdue, with the length of the period that has just ended
   */
  ResponseWait(ClientRuntime runtime, FailoverBudget budget, LongConsumer onCheck) {
    this.runtime = runtime;
    this.budget = budget;
    this.onCheck = onCheck;
    this.alarm = new LazyAlarm(runtime, () -> phase != Phase.IDLE, this::check);
  }

  /** Starts the wait unless it is running. A retry does not restart it. */
  void begin() {
    if (phase == Phase.IDLE) {
      phase = Phase.FIRST_HALF;
      slowUntilNanos = runtime.nowNanos();
      halfNanos = budget.failoverTimeoutNanos() / 2;
      alarm.setAt(runtime.nowNanos() + halfNanos);
    }
  }

  void end() {
    phase = Phase.IDLE;
  }

  /** Notes that the member has reported that it cannot serve. */
  void expire() {
    begin();
    if (!isOverdue()) {
      phase = Phase.OVERDUE;
    }
    onCheck.accept(halfNanos);
  }

  boolean isOverdue() {
    return phase == Phase.OVERDUE || phase == Phase.STALLED;
  }

  /**
   * Notes whether the member has served other clients since the previous check.
   *
   * @return whether this report has changed {@link #isStalled} to true
   */
  boolean reportProgress(boolean served) {
    if (served) {
      slowUntilNanos = runtime.nowNanos() + budget.failoverTimeoutNanos();
    }
    boolean before = isStalled();
    if (isOverdue()) {
      phase = runtime.nowNanos() - slowUntilNanos >= 0 ? Phase.STALLED : Phase.OVERDUE;
    }
    return isStalled() && !before;
  }

  /**
   * Whether the request is overdue, and the member has reported that it serves no other client
   * either.
   */
  boolean isStalled() {
    return phase == Phase.STALLED;
  }

  private void check() {
    long endedNanos = halfNanos;
    phase =
        switch (phase) {
          case FIRST_HALF -> Phase.SECOND_HALF;
          case SECOND_HALF -> Phase.OVERDUE;
          case IDLE, OVERDUE, STALLED -> phase;
        };
    halfNanos = isOverdue() ? Math.max(halfNanos, budget.stepNanos()) : halfNanos;
    onCheck.accept(endedNanos);
    alarm.setAt(runtime.nowNanos() + halfNanos);
  }
}
