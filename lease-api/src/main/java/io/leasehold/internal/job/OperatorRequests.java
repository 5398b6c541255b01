package io.leasehold.internal.job;

import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Result;
import io.leasehold.internal.job.JobRequest.Condition;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;

/** The rules for an operator's requests to run or skip a tick. */
final class OperatorRequests {

  private OperatorRequests() {}

  /** An earlier requested run must be of the same tick, and must not be running. */
  static void runIf(Draft draft, Instant tick, Condition condition, long token) {
    if (draft.rerun != null && draft.pause == null) {
      draft.report(
          Level.INFO,
          "ignores a second request to run the tick of " + tick + ", whose run has yet to start");
    } else if (condition == Condition.IF_SCHEDULED && !draft.timetable.hasTick(tick)) {
      draft.refused = tick;
      draft.report(
          Level.WARNING,
          "refuses a request to run %s, which is no tick of its schedule; check the time and its offset"
              .formatted(tick));
    } else if (condition == Condition.UNLESS_SUCCEEDED && hasSucceeded(draft, tick)) {
      draft.report(
          Level.INFO, "ignores a request to retry the tick of " + tick + ", which has succeeded");
    } else if (draft.pause != null) {
      runPaused(draft, tick, token > draft.pause.token());
    } else {
      runAgain(draft, tick);
    }
  }

  /** Only a request that is younger than the pause may start an attempt during it. */
  private static void runPaused(Draft draft, Instant tick, boolean younger) {
    draft.rerun = new Open(tick, 0);
    if (younger) {
      draft.setPause(JobRecord.Pause.State.RUN);
    }
    draft.report(
        Level.INFO,
        "runs the tick of %s at an operator's request%s"
            .formatted(tick, younger ? "" : ", once it is resumed"));
  }

  /**
   * Decides for a tick that was open at the request. If another tick's result has replaced its own,
   * the record proves a success only if the tick can have been neither skipped nor abandoned.
   */
  private static boolean hasSucceeded(Draft draft, Instant tick) {
    return !draft.isOpen(tick)
        && draft.last instanceof Result(var ended, var outcome, _, _, _)
        && (ended.equals(tick)
            ? outcome == Outcome.SUCCEEDED
            : draft.atLeastOnce && (draft.abandonedAt == null || draft.abandonedAt.isBefore(tick)));
  }

  /** A tick that the schedule still owes gets no second run. It only need not wait for a retry. */
  private static void runAgain(Draft draft, Instant tick) {
    // A mere retry would be lost with its tick if the job stopped until after its maxLateness.
    boolean mayBeAbandoned = draft.atLeastOnce && draft.rules.maxLateness() != null;
    if (draft.isOpen(tick) && (draft.running != null || mayBeAbandoned)) {
      draft.rerun = new Open(tick, 0);
    } else if (draft.isOpen(tick) && MissedTicks.isGivenUp(draft)) {
      // With atLeastOnce it also stays open, so that it is abandoned if the requested run fails.
      draft.rerun = new Open(tick, 0);
      draft.open = draft.atLeastOnce ? draft.open : null;
    }
    MissedTicks.shed(draft);
    if ((draft.isOpen(tick) && draft.rerun == null)
        || (tick.isAfter(draft.settled) && draft.timetable.hasTick(tick))) {
      if (draft.backoff instanceof Backoff(var failures, var crashes, _, _)) {
        draft.backoff = new Backoff(failures, crashes, draft.now, Duration.ZERO);
      }
    } else {
      draft.rerun = new Open(tick, 0);
    }
    draft.report(Level.INFO, "runs the tick of " + tick + " at an operator's request");
  }

  static void dismiss(Draft draft, Instant tick) {
    if (draft.isOpen(tick)) {
      draft.open = null;
    } else if (draft.open == null && draft.next.equals(tick)) {
      ScheduleChanges.openNext(draft);
      draft.open = null;
    } else if ((draft.open != null && draft.open.attempts() > 0)
        || !tick.equals(draft.failedTick)) {
      draft.report(Level.INFO, "ignores a request to skip the tick of " + tick + ", which is over");
      return;
    }
    draft.backoff = null;
    draft.clearFailuresUntil(tick);
    draft.last =
        new Result(tick, Outcome.DISMISSED, draft.now, draft.rules.owner(), draft.errorOf(tick));
    draft.report(Level.INFO, "skipped the tick of " + tick + " at an operator's request");
  }
}
