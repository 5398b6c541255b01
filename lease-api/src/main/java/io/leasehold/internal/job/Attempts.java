package io.leasehold.internal.job;

import static io.leasehold.internal.job.Draft.min;
import static java.util.Objects.requireNonNull;

import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Pause;
import io.leasehold.internal.job.JobRecord.Result;
import io.leasehold.internal.text.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the start and the end of an attempt, and for the delay before the next one.
 *
 * <p>A successor that finds an attempt without an end cannot know how far the task got. By default
 * it closes the tick, which therefore starts at most once. With {@code atLeastOnce} it repeats the
 * tick, and counts a crash. Failures and crashes are counted until a success, across ticks and
 * instances, so that neither a move nor an abandoned tick shortens the delay.
 */
final class Attempts {

  private static final Duration RETRY_DELAY_FIRST = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(5);

  // A tick that always kills its JVM then kills at most 6 in the first hour, and 29 in a day.
  private static final Duration CRASH_DELAY_FIRST = Duration.ofMinutes(2);

  private static final Duration CRASH_DELAY_MAX = Duration.ofHours(1);

  private Attempts() {}

  static void start(Draft draft) {
    Attempt attempt =
        new Attempt(draft.now, draft.rerun != null, draft.atLeastOnce, draft.rules.owner());
    if (draft.rerun == null && draft.open == null) {
      ScheduleChanges.openNext(draft);
    }
    Open open = draft.openOf(attempt);
    setOpen(draft, attempt, new Open(open.tick(), increment(open.attempts())));
    draft.running = attempt;
    draft.setPause(Pause.State.HELD);
  }

  static void takeBack(Draft draft) {
    Attempt attempt = requireNonNull(draft.running);
    Open open = draft.openOf(attempt);
    setOpen(draft, attempt, new Open(open.tick(), open.attempts() - 1));
    draft.running = null;
    if (attempt.requested()) {
      draft.setPause(Pause.State.RUN);
    }
  }

  static void end(Draft draft, Outcome outcome, String error, double jitter) {
    Attempt attempt = requireNonNull(draft.running);
    Instant tick = draft.openOf(attempt).tick();
    draft.running = null;
    draft.last = new Result(tick, outcome, draft.now, attempt.owner(), error);
    if (outcome == Outcome.SUCCEEDED) {
      setOpen(draft, attempt, null);
      if (draft.isOpen(tick)) {
        draft.open = null;
      }
      draft.lastSuccess = draft.now;
      draft.clearFailuresUntil(tick);
      if (draft.open == null) {
        draft.backoff = null;
      }
    } else if (!mayRepeat(draft, attempt) || (outcome == Outcome.FAILED && attempt.requested())) {
      closeUnfinished(draft, attempt);
    } else if (outcome == Outcome.FAILED) {
      Backoff before = backoffOf(draft);
      Duration gap = Duration.between(tick, min(draft.next, tick.plus(RETRY_DELAY_MAX)));
      Duration limit = Collections.max(List.of(gap, RETRY_DELAY_FIRST));
      Duration delay = scale(doubled(RETRY_DELAY_FIRST, before.failures(), limit), 1 - jitter / 2);
      draft.backoff = new Backoff(increment(before.failures()), before.crashes(), draft.now, delay);
      draft.markFailed(tick);
    }
  }

  static void endUnknown(Draft draft, Attempt attempt, double jitter) {
    Instant tick = draft.openOf(attempt).tick();
    String cause = attempt.owner() + " died or lost the lease before it recorded the end";
    draft.last = new Result(tick, Outcome.UNKNOWN, draft.now, attempt.owner(), cause);
    draft.running = null;
    Backoff before = backoffOf(draft);
    int crashes = increment(before.crashes());
    if (!mayRepeat(draft, attempt)
        || (attempt.requested() && draft.openOf(attempt).attempts() > 1)) {
      closeUnfinished(draft, attempt);
      draft.report(
          Level.WARNING,
          "does not repeat the tick of %s, which may be unfinished: %s".formatted(tick, cause));
    } else if (crashes == 1 || attempt.requested()) {
      if (!attempt.requested()) {
        draft.backoff = new Backoff(before.failures(), crashes, draft.now, Duration.ZERO);
      }
      draft.report(Level.INFO, "repeats the tick of %s: %s".formatted(tick, cause));
    } else {
      Duration delay =
          scale(doubled(CRASH_DELAY_FIRST, crashes - 2, CRASH_DELAY_MAX), 1 + jitter / 4);
      draft.backoff = new Backoff(before.failures(), crashes, draft.now, delay);
      draft.markFailed(tick);
      draft.report(
          Level.ERROR,
          "delays the tick of %s by %s, because %s attempts have crashed without a success, so the task may kill its process: %s; fix the task, or use leasehold jobs skip"
              .formatted(tick, DurationText.of(delay), crashes, cause));
    }
  }

  private static void closeUnfinished(Draft draft, Attempt attempt) {
    draft.markFailed(draft.openOf(attempt).tick());
    draft.missed += attempt.requested() ? 0 : 1;
    setOpen(draft, attempt, null);
  }

  private static boolean mayRepeat(Draft draft, Attempt attempt) {
    return draft.atLeastOnce && attempt.repeatable();
  }

  private static void setOpen(Draft draft, Attempt attempt, @Nullable Open open) {
    if (attempt.requested()) {
      draft.rerun = open;
    } else {
      draft.open = open;
    }
  }

  private static Backoff backoffOf(Draft draft) {
    return draft.backoff == null ? new Backoff(0, 0, draft.now, Duration.ZERO) : draft.backoff;
  }

  private static int increment(int count) {
    return Math.clamp(count + 1L, 1, Integer.MAX_VALUE);
  }

  private static Duration doubled(Duration first, int times, Duration limit) {
    return Collections.min(List.of(first.multipliedBy(1L << Math.min(times, 20)), limit));
  }

  private static Duration scale(Duration delay, double factor) {
    return Duration.ofMillis((long) (delay.toMillis() * factor));
  }
}
