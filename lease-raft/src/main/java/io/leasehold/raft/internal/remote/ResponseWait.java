package io.leasehold.raft.internal.remote;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the member does not serve one kind of request, commits or reads, within the failover
 * timeout. The timeout runs as two consecutive halves, so that one pause of this process does not
 * count against the member. Confined to the strand.
 */
final class ResponseWait {

  private final ClientRuntime runtime;
  private final FailoverBudget budget;
  private final LongConsumer onCheck;
  private Timer.@Nullable Cancellable timer;
  private long timerNanos;
  private long checkNanos;
  private long halfNanos;
  private int halves;
  private long slowUntilNanos;
  private boolean waiting;
  private boolean stalled;

  /**
   * @param onCheck is called after each half of the timeout, and periodically while the request is
   *     overdue, with the length of the period that has just ended
   */
  ResponseWait(ClientRuntime runtime, FailoverBudget budget, LongConsumer onCheck) {
    this.runtime = runtime;
    this.budget = budget;
    this.onCheck = onCheck;
  }

  /** Starts the wait unless it is running. A retry does not restart it. */
  void begin() {
    if (!waiting) {
      waiting = true;
      slowUntilNanos = runtime.nowNanos();
      halfNanos = budget.failoverTimeoutNanos() / 2;
      checkAt(runtime.nowNanos() + halfNanos);
    }
  }

  void end() {
    waiting = false;
    stalled = false;
    halves = 0;
  }

  /** Notes that the member has reported that it cannot serve. */
  void expire() {
    begin();
    halves = 2;
    onCheck.accept(halfNanos);
  }

  boolean isOverdue() {
    return halves >= 2;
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
    boolean before = stalled;
    stalled = isOverdue() && runtime.nowNanos() - slowUntilNanos >= 0;
    return stalled && !before;
  }

  /**
   * Whether the request is overdue, and the member has reported that it serves no other client
   * either.
   */
  boolean isStalled() {
    return stalled;
  }

  /** An earlier timer is kept, so that a busy client does not set one for each request. */
  private void checkAt(long nanos) {
    checkNanos = nanos;
    if (timer == null || nanos - timerNanos < 0) {
      if (timer != null) {
        timer.cancel();
      }
      timerNanos = nanos;
      timer = runtime.after(Duration.ofNanos(Math.max(0, nanos - runtime.nowNanos())), this::check);
    }
  }

  private void check() {
    timer = null;
    long now = runtime.nowNanos();
    if (waiting && now - checkNanos < 0) {
      checkAt(checkNanos);
    } else if (waiting) {
      long endedNanos = halfNanos;
      halves++;
      halfNanos = isOverdue() ? Math.max(halfNanos, budget.stepNanos()) : halfNanos;
      onCheck.accept(endedNanos);
      checkAt(runtime.nowNanos() + halfNanos);
    }
  }
}
