package io.leasehold.harness.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a wiped member is left to the leader or added manually, and counts the outcomes.
 * Follows one wiped member at a time. Does no I/O. Not thread-safe.
 */
final class ReplacementTally {

  /** The members' {@code auto-replace-after}. */
  static final Duration DELAY = Duration.ofSeconds(2);

  /** A replacement counts as missed if it has not happened after this long without a fault. */
  static final Duration DUE = DELAY.plusSeconds(15);

  /** The members whose replacement a leader has started at some time in the run. */
  private final Set<String> started = new HashSet<>();

  private final List<String> missed = new ArrayList<>();
  private int automatic;
  private int limited;
  private State state = State.NONE;
  private String member = "";
  private boolean mayBeLimited;
  private long disturbedNanos;

  private enum State {
    NONE,
    WAITING,
    REPLACING,
    LIMITED,
    MISSED
  }

  void wiped(String id, long nowNanos) {
    member = id;
    state = State.WAITING;
    mayBeLimited = started.contains(id);
    disturbedNanos = nowNanos;
  }

  /**
   * Reads a line of a member's log.
   *
   * @return whether it reports the first attempt to replace the wiped member
   */
  boolean logged(String line, long nowNanos) {
    if (state == State.NONE) {
      return false;
    }
    if (line.contains("process or disk stalled")) {
      // Treat a stall of an overloaded host like a fault, because a leader then restarts its
      // auto-replace-after delay.
      disturbedNanos = nowNanos;
    } else if (line.contains("replacing member " + member + "=")) {
      started.add(member);
      if (state == State.WAITING) {
        state = State.REPLACING;
        return true;
      }
    } else if (state == State.WAITING
        && mayBeLimited
        && line.contains(": " + member + " has a new")
        && line.contains("at most once an hour")) {
      state = State.LIMITED;
    }
    return false;
  }

  /**
   * Notes that the wiped member is still outside the cluster.
   *
   * @param stable whether all members run, one leads and no fault is active
   * @return whether its replacement has just become overdue
   */
  boolean stillOutside(boolean stable, long nowNanos) {
    if (!stable) {
      disturbedNanos = nowNanos;
    }
    if (needsOperator() || nowNanos - disturbedNanos <= DUE.toNanos()) {
      return false;
    }
    state = State.MISSED;
    missed.add(member);
    return true;
  }

  boolean needsOperator() {
    return state == State.LIMITED || state == State.MISSED;
  }

  /** Notes that the wiped member is a member again. */
  void returned() {
    if (state == State.LIMITED) {
      limited++;
    } else if (state != State.MISSED) {
      automatic++;
      started.add(member); // A blocked log may have held back the leader's line.
    }
    state = State.NONE;
  }

  boolean hasMissed() {
    return !missed.isEmpty();
  }

  String summary() {
    return "%s automatic, %s manual because of the hourly limit, %s missed%s"
        .formatted(automatic, limited, missed.size(), missed.isEmpty() ? "" : " " + missed);
  }
}
