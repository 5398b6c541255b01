package io.leasehold.internal.job;

import java.time.Duration;
import java.time.Instant;

/** How a holder of release 16 follows a changed schedule: by the distances between ticks alone. */
final class Release16Rule {

  private Release16Rule() {}

  /** Returns a record that matches the schedule, so that today's rules find no change in it. */
  static JobRecord reschedule(JobRules rules, JobRecord record, Instant now) {
    Timetable schedule = rules.timetable();
    Draft draft = new Draft(rules, record, now);
    Instant first = schedule.after(record.settled());
    Instant stored = record.next();
    Instant last = record.latest();
    if (first.equals(stored)) {
      return record;
    }
    if (draft.isDue(stored)) {
      Instant following = schedule.after(stored);
      Duration gap = last == null ? following.until(schedule.after(following)) : last.until(stored);
      draft.settle(
          draft.isDue(following)
              ? Draft.min(now, stored.plusSeconds(gap.toSeconds() / 2))
              : stored);
      draft.latest = stored;
      draft.open = new JobRecord.Open(stored, 0);
    } else if (draft.isDue(first)) {
      Instant past = first;
      while (draft.isDue(schedule.after(past))) {
        past = schedule.after(past);
      }
      boolean runs = last == null || past.until(stored).compareTo(last.until(past)) < 0;
      draft.settle(runs ? past.minusMillis(1) : past);
    } else {
      draft.next = first;
    }
    return draft.toRecord();
  }
}
