package io.leasehold.partition;

import java.util.stream.IntStream;

/**
 * A circuit breaker for one worker's share. It opens if all tasks here keep failing while the other
 * workers can take over. One successful task shows that the worker is not at fault. Not
 * thread-safe.
 *
 * <p>The breaker opens after three failures in a row, also if the share is a single partition.
 * After two {@linkplain WorkerClock#grace grace periods}, each a TTL plus 1.2 retry intervals, the
 * worker tries one partition again, along with any free ones. Each failed attempt doubles the wait,
 * up to 16 grace periods. A task succeeds by returning, or by {@linkplain TaskHistory#isSuccess
 * running long enough}.
 */
final class Breaker {

  enum State {
    HEALTHY,
    /** All tasks fail. The worker reports this to the group, and keeps retrying them. */
    FAILING,
    /** The worker accepts no partitions until its back-off ends. */
    OPEN,
    /** The worker accepts a few partitions, to test whether its tasks work again. */
    PROBING
  }

  private final WorkerClock clock;
  private final TaskHistory history;
  private final int fullCap;
  private State state = State.HEALTHY;
  private long enteredAt;
  private int openings;
  private int probes;

  Breaker(WorkerClock clock, TaskHistory history, int fullCap) {
    this.clock = clock;
    this.history = history;
    this.fullCap = fullCap;
  }

  State state() {
    return state;
  }

  boolean isHealthy() {
    return state == State.HEALTHY;
  }

  boolean isBackingOff() {
    return state == State.OPEN || state == State.PROBING;
  }

  int cap() {
    return switch (state) {
      case HEALTHY, FAILING -> fullCap;
      case OPEN -> 0;
      case PROBING -> Math.min(fullCap, probes);
    };
  }

  /**
   * Updates the state after task failures, which must already be in the {@link TaskHistory}. The
   * worker reports that it is failing one retry before the breaker opens, so that in a general
   * outage every worker sees the others' reports and keeps its share.
   *
   * @param failures the highest count of consecutive failures among the tasks that just failed
   * @param share the partitions that this worker runs or should run
   * @param replaceable whether the healthy workers can run all partitions
   */
  void failed(int failures, IntStream share, boolean replaceable) {
    long from = state == State.HEALTHY ? 0 : enteredAt;
    if (state == State.OPEN || !share.allMatch(it -> history.hasFailedSince(it, from))) {
      return;
    }
    if (state == State.HEALTHY) {
      if (failures >= TaskHistory.REPEATED - 1) {
        if (clock.since(enteredAt) > clock.backOff(openings) + clock.longRun) {
          openings = 0;
        }
        enter(State.FAILING);
      }
    } else if (state == State.PROBING || (failures >= TaskHistory.REPEATED && replaceable)) {
      openings++;
      enter(State.OPEN);
    }
  }

  void succeeded() {
    if (state != State.HEALTHY) {
      // Reset the failure counts, since this worker caused the failures, not the partitions.
      history.clear();
      enter(State.HEALTHY);
    }
  }

  /**
   * Updates the state when the back-off has elapsed, the other workers can no longer take over, or
   * this worker has no partitions.
   *
   * @param free the number of free partitions. In {@link State#PROBING}, the worker accepts one
   *     partition more than this, because the plan assigns it the free ones first, and their tasks
   *     may fail on every worker
   */
  void review(boolean hasShare, boolean replaceable, int free) {
    if (isBackingOff() && !replaceable) {
      enter(State.FAILING);
    } else if (state == State.OPEN) {
      if (clock.since(enteredAt) >= clock.backOff(openings)) {
        probes = free + 1;
        enter(State.PROBING);
      }
    } else if (!hasShare) {
      // Reset the breaker now: a worker without partitions has no task whose success could do so.
      succeeded();
    }
  }

  private void enter(State next) {
    state = next;
    enteredAt = clock.now();
  }
}
