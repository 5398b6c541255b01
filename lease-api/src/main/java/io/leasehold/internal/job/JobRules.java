package io.leasehold.internal.job;

import static io.leasehold.internal.job.Draft.max;
import static io.leasehold.internal.job.Draft.min;

import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Outcome;
import io.leasehold.internal.job.JobRecord.Pause;
import io.leasehold.internal.job.JobRecord.Result;
import io.leasehold.internal.job.JobRequest.Condition;
import io.leasehold.internal.text.Quoted;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a job does, as pure functions of its record, a request and the clock.
 *
 * <h2>Design</h2>
 *
 * <p>The record splits time at {@code settled}. Ticks until then are finished or reported, except
 * for at most one <em>open</em> tick. All later ticks are owed. {@code settled} never decreases,
 * unless an operator removes the record, so no clock and no schedule can open a tick twice.
 *
 * <p>Only the lease's current grant can save the record. Its holder follows this protocol:
 *
 * <ol>
 *   <li>It reads the record, the request and the pause switch. Without a record, it {@linkplain
 *       #create creates} one that acknowledges any request, which was meant for an earlier job. If
 *       it has the unsaved {@link #end} of the record's attempt, from an earlier grant, it applies
 *       that. It then saves the result of {@link #adopt}, if that differs or the record is marked
 *       as restored.
 *   <li>It passes the switch to {@link #follow}, and then a pending request to {@link #obey}, also
 *       during an attempt.
 *   <li>It calls {@link #review}, and saves any change. If {@link #dueTick} then has a tick, it
 *       passes the result of {@link #start} to {@link #obey}, if a request is still pending, and
 *       saves it. It runs the task only once that save is confirmed. Otherwise it waits until
 *       {@link #nextReview}. Reviews continue during an attempt.
 *   <li>It saves the attempt's {@link #end}, or {@linkplain #takeBack takes back} a start that it
 *       has not used. After a failure it releases the lease, so that another instance can try.
 * </ol>
 *
 * <p>A holder logs a change's reports once it has saved the change. So a tick is reported as missed
 * only if the store agrees, and by one holder.
 *
 * <p>{@link Attempts}, {@link MissedTicks}, {@link ScheduleChanges}, {@link OperatorRequests} and
 * {@link PauseSwitch} have the rules of each step.
 *
 * @param maxLateness no attempt of a scheduled tick starts later than this; null for no limit
 * @param owner the holder, for the record
 */
public record JobRules(
    Timetable timetable, boolean atLeastOnce, @Nullable Duration maxLateness, String owner) {

  /** Limits the saves and log lines of a frequent job that hangs, or awaits a retry. */
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  /** Keeps frequent jobs from starving a rare one. */
  private static final Duration OVERTAKEN_MAX = Duration.ofMinutes(10);

  /** A record to save, and what to log afterwards. */
  public record Change(JobRecord record, List<Report> reports) {

    /** Adds a change of this one's record, for the same save. */
    public Change then(Change later) {
      return new Change(
          later.record, Stream.concat(reports.stream(), later.reports.stream()).toList());
    }
  }

  /** A log line, without its subject. */
  public record Report(Level level, String text) {}

  /** Returns the record of a new job, which owes the ticks after a time. */
  public JobRecord create(Instant after, long acknowledged) {
    Draft draft = new Draft(this, after);
    draft.acknowledged = acknowledged;
    return draft.toRecord();
  }

  /**
   * Takes over the record at the beginning of a grant.
   *
   * @param restored whether later saves may have been lost
   * @param jitter a random number from 0 to 1
   */
  public Change adopt(JobRecord record, boolean restored, Instant now, double jitter) {
    Draft draft = new Draft(this, record, now);
    if (draft.running != null) {
      Attempts.endUnknown(draft, draft.running, jitter);
    }
    if (restored || record.isPausedIn(Pause.State.RESTORED)) {
      draft.setPause(Pause.State.HELD);
      if (draft.rerun != null) {
        draft.report(
            Level.WARNING,
            "drops the requested run of %s, because the store was restored"
                .formatted(draft.rerun.tick()));
        draft.rerun = null;
      }
      if (!atLeastOnce) {
        MissedTicks.missAllDue(
            draft, "the store was restored, and may have lost the record of a run");
      }
    }
    return draft.toChange();
  }

  /** Acts on a switch that the record does not confirm yet. A pause calls no calendar. */
  public Change follow(JobRecord record, PauseSwitch wanted, Instant now) {
    Draft draft = new Draft(this, wanted.applyTo(record, false), now);
    if (wanted.paused()) {
      draft.report(Level.INFO, "is paused by " + Quoted.text(wanted.by()));
    } else {
      draft.report(Level.INFO, "is resumed");
      dismissMissed(draft);
    }
    return draft.toChange();
  }

  /**
   * Dismisses the ticks of a pause that an operator has ended in the record itself, without a
   * schedule. Ticks after the resume are left to {@link #review}. Idempotent.
   */
  public Change afterResume(JobRecord record, PauseSwitch wanted, Instant now) {
    Draft draft = new Draft(this, record, min(now, wanted.at()));
    if (!wanted.paused()
        && record.pause() == null
        && record.owedTick().filter(draft::isDue).isPresent()) {
      dismissMissed(draft);
    }
    return draft.toChange();
  }

  private void dismissMissed(Draft draft) {
    if (!atLeastOnce) {
      draft.dismisses = true;
      MissedTicks.shed(draft);
    }
  }

  /**
   * Acts on a pending request and acknowledges it, or leaves the record unchanged while the request
   * must wait.
   */
  public Change obey(JobRecord record, JobRequest request, long token, Instant now) {
    if (mustWait(record, request, now)) {
      return new Change(record, List.of());
    }
    Draft draft = new Draft(this, record, now);
    draft.refused = null;
    switch (request) {
      case JobRequest.Remove(boolean force, _) -> {
        // A clock that is behind must not repeat a tick.
        Change removed =
            remove(token, force && record.isInFuture(now) ? now : max(now, record.settled()));
        draft.setPause(Pause.State.HELD);
        return new Change(removed.record().withPause(draft.pause), removed.reports());
      }
      case JobRequest.Skip(Instant tick) -> OperatorRequests.dismiss(draft, tick);
      case JobRequest.Run(Instant tick, Condition condition) ->
          OperatorRequests.runIf(draft, tick, condition, token);
    }
    draft.acknowledged = token;
    return draft.toChange();
  }

  /**
   * An accepted run is always the next attempt. So it is accepted during a scheduled attempt, or
   * while no tick can start, and requested runs take turns with due ticks. All other requests wait
   * only for the running attempt, on whose outcome they depend.
   */
  private boolean mustWait(JobRecord record, JobRequest request, Instant now) {
    if (!(request instanceof JobRequest.Run(Instant tick, Condition condition))) {
      return record.running() != null;
    }
    if (record.rerun() != null) {
      return !record.rerun().equals(new JobRecord.Open(tick, 0))
          && record.heldRun().filter(tick::equals).isEmpty();
    }
    // The request for a tick that is still owed only hurries a scheduled attempt.
    boolean isOwed = condition == Condition.UNLESS_SUCCEEDED || tick.isAfter(record.settled());
    if (record.running() != null) {
      return isOwed;
    }
    boolean isOpen = record.open() != null && record.open().tick().equals(tick);
    return !isOwed && !isOpen && dueTick(review(record, now).record(), now) != null;
  }

  /** Like {@link #obey} for a {@link JobRequest.Remove}, which needs no known record. */
  public Change remove(long token, Instant now) {
    Draft draft = new Draft(this, create(now, token), now);
    draft.report(Level.INFO, "starts again as a new job, because an operator removed its record");
    return draft.toChange();
  }

  /** Follows a changed schedule, and gives up the ticks that may no longer start. */
  public Change review(JobRecord record, Instant now) {
    if (record.pause() != null) {
      return new Change(record, List.of());
    }
    Draft draft = new Draft(this, record, now);
    if (draft.backoff instanceof Backoff(var failures, var crashes, var since, var delay)
        && since.isAfter(draft.now)) {
      draft.backoff = new Backoff(failures, crashes, draft.now, delay); // A clock is wrong.
    }
    Change unshed = draft.toChange();
    if (now.isBefore(quietUntil(record, now))) {
      return unshed;
    }
    try {
      MissedTicks.shed(draft);
      return draft.toChange();
    } catch (Timetable.FailedException failure) {
      if (mayStartUnreviewed(unshed.record(), now)) {
        return unshed;
      }
      throw failure;
    }
  }

  /** A calendar that fails for later ticks does not delay one that it has already given. */
  private boolean mayStartUnreviewed(JobRecord record, Instant now) {
    Instant due = dueTick(record, now);
    if (due == null || record.rerun() != null) {
      return due != null;
    }
    return !isTooLate(due, now)
        && (record.open() == null
            ? timetable.after(record.settled()).equals(due)
            : atLeastOnce || record.open().attempts() == 0);
  }

  /** Returns when a job that cannot start an attempt may next report missed ticks. */
  private Instant quietUntil(JobRecord record, Instant now) {
    Result last = record.last();
    return (record.running() != null || (record.rerun() == null && isDelayed(record, now)))
            && last != null
            && (last.outcome() == Outcome.SKIPPED || last.outcome() == Outcome.ABANDONED)
            && !last.at().isAfter(now)
        ? last.at().plus(REPORT_INTERVAL)
        : Instant.MIN;
  }

  private boolean isDelayed(JobRecord record, Instant now) {
    return atLeastOnce && record.backoff() != null && now.isBefore(record.backoff().until());
  }

  /** Returns whether a scheduled tick is beyond the job's {@code maxLateness}. */
  public boolean isTooLate(Instant tick, Instant now) {
    return maxLateness != null && tick.isBefore(now.minus(maxLateness));
  }

  /** Returns the tick to start now, if any, for a record that was just reviewed. */
  public @Nullable Instant dueTick(JobRecord record, Instant now) {
    if (record.running() != null
        || (record.pause() != null
            && (record.rerun() == null || !record.isPausedIn(Pause.State.RUN)))) {
      return null;
    }
    if (record.rerun() != null) {
      return record.rerun().tick();
    }
    Instant tick = record.open() != null ? record.open().tick() : record.next();
    return tick.isAfter(now) || isDelayed(record, now) ? null : tick;
  }

  /**
   * Returns the time by which a due tick should start, which orders the ticks that wait: before it
   * can be skipped, and within ten minutes.
   */
  public Instant startBy(Instant tick, Instant now) {
    try {
      Instant next = timetable.after(tick);
      // A job that is behind gets one gap for each tick. A time in the past would starve the
      // others.
      Instant needed = next.isAfter(now) ? next : now.plus(Duration.between(tick, next));
      Instant latest = min(needed, now.plus(OVERTAKEN_MAX));
      return maxLateness != null && isTooLate(tick, latest) ? tick.plus(maxLateness) : latest;
    } catch (Timetable.FailedException logged) {
      return tick;
    }
  }

  /** Returns when to review a record that has no {@link #dueTick}, or {@link Timetable#NEVER}. */
  public Instant nextReview(JobRecord record, Instant now) {
    if (record.pause() != null) {
      return Timetable.NEVER;
    }
    boolean ahead = record.next().isAfter(now) && !record.next().equals(Timetable.UNKNOWN);
    Instant tick = ahead ? record.next() : timetable.after(now);
    Instant review = max(tick, quietUntil(record, now));
    if (record.running() != null) {
      return review;
    }
    Instant start = record.open() != null ? record.open().tick() : record.next();
    if (atLeastOnce && record.backoff() != null) {
      start = max(start, record.backoff().until());
    }
    return min(start, review);
  }

  /** Begins an attempt of the {@link #dueTick}. */
  public JobRecord start(JobRecord record, Instant now) {
    Draft draft = new Draft(this, record, now);
    Attempts.start(draft);
    return draft.toRecord();
  }

  /** Undoes a start whose task was never called, so that its tick is still owed. */
  public JobRecord takeBack(JobRecord record, Instant now) {
    Draft draft = new Draft(this, record, now);
    Attempts.takeBack(draft);
    return draft.toRecord();
  }

  /**
   * Ends the running attempt. Calls no calendar. A requested run that fails is not retried. One
   * that is interrupted is repeated only with {@code atLeastOnce}, and after a crash only once.
   *
   * @param outcome succeeded, failed or cancelled
   * @param error empty for a success
   * @param jitter a random number from 0 to 1
   */
  public JobRecord end(JobRecord record, Outcome outcome, String error, Instant at, double jitter) {
    Draft draft = new Draft(this, record, at);
    Attempts.end(draft, outcome, error, jitter);
    return draft.toRecord();
  }
}
