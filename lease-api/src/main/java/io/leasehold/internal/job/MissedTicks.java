package io.leasehold.internal.job;

import static io.leasehold.internal.job.Draft.min;
import static java.util.Objects.requireNonNull;

import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Result;
import io.leasehold.internal.text.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;

/** The rules that give up ticks, and report them. */
final class MissedTicks {

  /** With {@code atLeastOnce}, a tick is abandoned at this age, if a later one is due. */
  private static final Duration AGE_MAX = Duration.ofDays(7);

  private MissedTicks() {}

  static void shed(Draft draft) {
    shedOpen(draft);
    ScheduleChanges.reschedule(draft);
    shedOpen(draft);
    shedBacklog(draft);
  }

  private static void shedOpen(Draft draft) {
    if (draft.open != null
        && (draft.running == null || draft.running.requested())
        && (draft.rerun == null || !draft.isOpen(draft.rerun.tick()))
        && isGivenUp(draft)) {
      missOpen(draft, whyMissed(draft, draft.open.tick()));
    }
  }

  static boolean isGivenUp(Draft draft) {
    Open open = requireNonNull(draft.open);
    if (draft.rules.isTooLate(open.tick(), draft.now)
        || (!draft.atLeastOnce && open.attempts() > 0)) {
      return true;
    }
    return draft.isDue(draft.next)
        && (!draft.atLeastOnce || draft.isDue(open.tick().plus(AGE_MAX)));
  }

  private static void shedBacklog(Draft draft) {
    Instant first = draft.next;
    if (!draft.isDue(first) || ScheduleChanges.hasChanged(draft)) {
      return;
    }
    Instant kept = draft.atLeastOnce ? first : draft.timetable.earliestOfLast(1, first, draft.now);
    if (draft.isDue(kept.plus(AGE_MAX))) {
      Instant young = draft.timetable.after(draft.now.minus(AGE_MAX));
      kept = min(young, draft.timetable.earliestOfLast(1, kept, draft.now));
    }
    if (draft.rules.isTooLate(kept, draft.now)) {
      kept = draft.timetable.after(tooLateUntil(draft));
    }
    if (kept.isAfter(first)) {
      missUntil(draft, min(draft.now, kept.minusMillis(1)), whyMissed(draft, first));
    }
  }

  /** Returns the latest time that is beyond the job's {@code maxLateness}, which it must have. */
  static Instant tooLateUntil(Draft draft) {
    return draft.now.minus(requireNonNull(draft.rules.maxLateness())).minusMillis(1);
  }

  private static String whyMissed(Draft draft, Instant tick) {
    String cause;
    if (draft.rules.isTooLate(tick, draft.now)) {
      cause =
          "it could not start within " + DurationText.of(requireNonNull(draft.rules.maxLateness()));
    } else if (draft.atLeastOnce) {
      cause = "the job is 7 days behind";
    } else if (draft.isDue(draft.next)) {
      cause = "a later tick is due";
    } else {
      cause = "this instance lacks atLeastOnce()";
    }
    return draft.running == null
        ? cause
        : "%s, and the tick of %s is still running"
            .formatted(cause, draft.openOf(draft.running).tick());
  }

  static void missAllDue(Draft draft, String cause) {
    missOpen(draft, cause);
    ScheduleChanges.reschedule(draft);
    missOpen(draft, cause);
    missUntil(draft, draft.now, cause);
  }

  private static void missOpen(Draft draft, String cause) {
    if (draft.open instanceof Open(var tick, var attempts)) {
      draft.open = null;
      String error = draft.errorOf(tick);
      miss(
          draft,
          draft.atLeastOnce || attempts > 0,
          tick,
          tick,
          error.isEmpty() ? cause : cause + "; its last attempt ended with " + error);
    }
  }

  private static void missUntil(Draft draft, Instant until, String cause) {
    Instant first = draft.next;
    if (!first.isAfter(until)) {
      Instant last = draft.timetable.earliestOfLast(1, first, until);
      draft.settleTick(last);
      miss(draft, draft.atLeastOnce, first, last, cause);
    }
  }

  private static void miss(
      Draft draft, boolean abandons, Instant first, Instant last, String cause) {
    long count = draft.countOf(first, last);
    String ticks = Draft.ticksText(count, first, last);
    if (draft.dismisses) {
      draft.last = new Result(last, Outcome.DISMISSED, draft.now, draft.rules.owner(), "");
      draft.report(Level.INFO, "dismissed %s, because it was paused".formatted(ticks));
      return;
    }
    Outcome outcome = abandons ? Outcome.ABANDONED : Outcome.SKIPPED;
    draft.last = new Result(last, outcome, draft.now, draft.rules.owner(), cause);
    draft.markFailed(last);
    draft.missed += count;
    if (abandons) {
      draft.abandoned += count;
      draft.abandonedAt = draft.now;
      draft.report(
          Level.ERROR,
          "abandoned %s, because %s; complete any missing work with leasehold jobs run"
              .formatted(ticks, cause));
    } else {
      draft.skipped += count;
      draft.report(Level.WARNING, "skipped %s, because %s".formatted(ticks, cause));
    }
  }
}
