package io.leasehold.internal.job;

import static java.util.Objects.requireNonNull;

import io.leasehold.internal.job.JobRecord.Attempt;
import io.leasehold.internal.job.JobRecord.Backoff;
import io.leasehold.internal.job.JobRecord.Open;
import io.leasehold.internal.job.JobRecord.Pause;
import io.leasehold.internal.job.JobRecord.Result;
import io.leasehold.internal.job.JobRules.Change;
import io.leasehold.internal.job.JobRules.Report;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A mutable copy of a {@link JobRecord}, within one call of {@link JobRules}. */
final class Draft {

  /**
   * Limits the calls of a calendar. One of its reports adds at most this to the record's counts.
   */
  private static final int COUNTED_MAX = 10_000;

  final JobRules rules;
  final Timetable timetable;
  final boolean atLeastOnce;
  final Instant now;
  Instant settled;
  Instant next;
  @Nullable Instant latest;
  @Nullable Open open;
  @Nullable Open rerun;
  @Nullable Attempt running;
  @Nullable Backoff backoff;
  @Nullable Result last;
  @Nullable Instant lastSuccess;
  @Nullable Instant failedTick;
  @Nullable Instant abandonedAt;
  @Nullable Instant refused;
  long missed;
  long skipped;
  long abandoned;
  long acknowledged;
  @Nullable Pause pause;

  /** Whether ticks are missed because of a pause, which is no failure. */
  boolean dismisses;

  private final List<Report> reports = new ArrayList<>();

  /** Begins the record of a new job, which owes the ticks after this time. */
  Draft(JobRules rules, Instant now) {
    this(rules, now, now, Timetable.UNKNOWN);
    settle(this.now);
  }

  Draft(JobRules rules, JobRecord record, Instant now) {
    this(rules, now, record.settled(), record.next());
    latest = record.latest();
    open = record.open();
    rerun = record.rerun();
    running = record.running();
    backoff = record.backoff();
    last = record.last();
    lastSuccess = record.lastSuccess();
    failedTick = record.failedTick();
    abandonedAt = record.abandonedAt();
    refused = record.refused();
    missed = record.missed();
    skipped = record.skipped();
    abandoned = record.abandoned();
    acknowledged = record.acknowledged();
    pause = record.pause();
  }

  private Draft(JobRules rules, Instant now, Instant settled, Instant next) {
    this.rules = rules;
    this.timetable = rules.timetable();
    this.atLeastOnce = rules.atLeastOnce();
    this.now = now.truncatedTo(ChronoUnit.MILLIS);
    this.settled = settled;
    this.next = next;
  }

  boolean isDue(Instant tick) {
    return !tick.isAfter(now);
  }

  void settle(Instant until) {
    next = timetable.after(until);
    settled = until;
  }

  void settleTick(Instant tick) {
    settle(tick);
    latest = tick;
  }

  boolean isOpen(Instant tick) {
    return open != null && open.tick().equals(tick);
  }

  String errorOf(Instant tick) {
    return last != null && last.tick().equals(tick) ? last.error() : "";
  }

  Open openOf(Attempt attempt) {
    return requireNonNull(attempt.requested() ? rerun : open);
  }

  long countOf(Instant first, Instant last) {
    return first.equals(last) ? 1 : 1 + timetable.count(first, last, COUNTED_MAX - 1);
  }

  static String ticksText(long count, Instant first, Instant last) {
    return count == 1
        ? "the tick of " + first
        : "%s%s ticks from %s to %s"
            .formatted(count == COUNTED_MAX ? "at least " : "", count, first, last);
  }

  static Instant min(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  static Instant max(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /** Does nothing unless the job is paused. */
  void setPause(Pause.State state) {
    pause = pause == null ? null : pause.in(state);
  }

  void markFailed(Instant tick) {
    if (failedTick == null || tick.isAfter(failedTick)) {
      failedTick = tick;
    }
  }

  void clearFailuresUntil(Instant tick) {
    if (failedTick != null && !failedTick.isAfter(tick)) {
      failedTick = null;
      missed = 0;
    }
  }

  void report(Level level, String text) {
    reports.add(new Report(level, text));
  }

  JobRecord toRecord() {
    return new JobRecord(
        settled,
        next,
        latest,
        open,
        rerun,
        running,
        backoff,
        last,
        lastSuccess,
        failedTick,
        abandonedAt,
        refused,
        missed,
        skipped,
        abandoned,
        acknowledged,
        pause);
  }

  Change toChange() {
    return new Change(toRecord(), List.copyOf(reports));
  }
}
