package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryEvent.Life.Step;
import java.util.ArrayList;
import java.util.List;

/**
 * The life cycle of one process of a node. Immutable.
 *
 * @param lives its events in time order
 */
record NodeHistory(List<Life> lives) {

  static final NodeHistory UNKNOWN = new NodeHistory(List.of());

  NodeHistory {
    lives = List.copyOf(lives);
  }

  /** When the process was killed or exited unexpectedly, or {@link Call#NEVER}. */
  long diedAt() {
    return first(Step.KILL, Step.EXIT);
  }

  /** When a graceful shutdown was requested, or {@link Call#NEVER}. */
  long closedAt() {
    return first(Step.CLOSE, Step.CLOSE);
  }

  /** When the process died or began to shut down, or {@link Call#NEVER}. */
  long endedAt() {
    return Math.min(diedAt(), closedAt());
  }

  /** When the process was started, or {@link Long#MIN_VALUE} if not recorded. */
  long startedAt() {
    long started = first(Step.START, Step.START);
    return started == Call.NEVER ? Long.MIN_VALUE : started;
  }

  /** How long the process was paused during the interval. */
  long pausedBetween(long from, long to) {
    long paused = 0;
    for (Pause pause : pauses()) {
      paused += Math.max(0, Math.min(pause.to(), to) - Math.max(pause.from(), from));
    }
    return paused;
  }

  /**
   * When the process has run unpaused for {@code nanos} since {@code from}, or {@link Call#NEVER}.
   */
  long runningFor(long from, long nanos) {
    long now = from;
    long left = nanos;
    for (Pause pause : pauses()) {
      if (pause.to() > now) {
        long ran = Math.max(0, pause.from() - now);
        if (ran >= left) {
          break;
        } else if (pause.to() == Call.NEVER) {
          return Call.NEVER;
        }
        left -= ran;
        now = pause.to();
      }
    }
    return now + left;
  }

  /** A pause; {@code to} is {@link Call#NEVER} if the process was not resumed. */
  private record Pause(long from, long to) {}

  private List<Pause> pauses() {
    List<Pause> pauses = new ArrayList<>();
    long since = Call.NEVER;
    for (Life life : lives) {
      if (life.step() == Step.PAUSE) {
        since = Math.min(since, life.at()); // Pauses may overlap.
      } else if (life.step() == Step.RESUME && since != Call.NEVER) {
        pauses.add(new Pause(since, life.at()));
        since = Call.NEVER;
      }
    }
    if (since != Call.NEVER) {
      pauses.add(new Pause(since, Call.NEVER));
    }
    return pauses;
  }

  private long first(Step one, Step other) {
    for (Life life : lives) {
      if (life.step() == one || life.step() == other) {
        return life.at();
      }
    }
    return Call.NEVER;
  }
}
