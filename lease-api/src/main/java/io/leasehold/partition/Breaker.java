package io.leasehold.partition;

import java.util.stream.IntStream;

/**
 * A circuit breaker for one worker's share. It opens if all tasks here keep failing while the other
 * workers can take over. One successful task shows that the worker is not at fault. Not
 * thread-safe.
 */
final class Breaker {

  enum State {
    HEALTHY,
    /** All tasks fail. The worker says so, and keeps trying. */
    FAILING,
    /** The worker has no share. */
    OPEN,
    /** The worker tries a minimal share. */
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
   * Reacts to failures that the history already contains. The worker reports that it is failing one
   * round before it opens, so that in a general outage every worker sees the others' reports.
   *
   * @param failures the longest streak among those failures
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
      history.clear(); // the failures were not the partitions' fault
      enter(State.HEALTHY);
    }
  }

  /**
   * Follows the passing of time and the group.
   *
   * @param free the number of free partitions. A probe takes one more, because the plan deals these
   *     first, and they may fail everywhere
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
      succeeded(); // a standby has no task with which to prove itself
    }
  }

  private void enter(State next) {
    state = next;
    enteredAt = clock.now();
  }
}
