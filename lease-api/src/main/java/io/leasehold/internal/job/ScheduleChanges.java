package io.leasehold.internal.job;

import static io.leasehold.internal.job.Draft.min;

import io.leasehold.internal.job.Cadence.CalendarPeriod;
import io.leasehold.internal.job.JobRecord.Open;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules that advance a record along its schedule, which may have changed since the last save.
 *
 * <p>The schedule has changed if {@code next} is not its first tick after {@code settled}. Future
 * ticks of the new schedule always run. Its past ticks follow the {@linkplain Cadence periods} of
 * the calendar:
 *
 * <ul>
 *   <li>If the stored tick is due, it stays owed. It replaces the new ticks until the end of its
 *       own period, and all later ones are owed.
 *   <li>Otherwise only the latest past tick can run. It does if its period contains the stored
 *       tick, and not the last one. It is dropped if its week, month, quarter or year contains the
 *       last tick. In all other cases, it runs if it is nearer to the stored tick than to the last.
 * </ul>
 *
 * <p>The record has no zone, and a change of zone can move a tick into the neighbouring period. So
 * close to the last or the stored tick, only the distances decide.
 *
 * <p>A dropped tick is logged, but is no failure.
 */
final class ScheduleChanges {

  private static final Duration DATE_MARGIN = Duration.ofHours(3);

  /** A whole day is a move such as from Sunday to Monday, and no change of zone. */
  private static final Duration MARGIN = Duration.ofDays(1).minusMillis(1);

  private ScheduleChanges() {}

  static void reschedule(Draft draft) {
    if (!hasChanged(draft) || (draft.isDue(draft.next) && draft.open != null)) {
      return;
    }
    Instant first = draft.timetable.after(draft.settled);
    Instant stored = draft.next;
    Instant last = draft.latest;
    if (stored.equals(Timetable.UNKNOWN)) {
      if (draft.timetable.hasTick(draft.settled)) {
        draft.next = first;
        return;
      }
      draft.settle(replacedUntil(draft, draft.settled, null));
    } else if (draft.isDue(stored)) {
      openNext(draft);
    } else if (draft.isDue(first)) {
      Instant past = draft.timetable.earliestOfLast(1, first, draft.now);
      draft.settle(isOwed(draft, past) ? past.minusMillis(1) : past);
    } else {
      draft.next = first;
    }
    report(draft, first, last, draft.isDue(stored) ? stored : null);
  }

  static boolean hasChanged(Draft draft) {
    return !draft.timetable.after(draft.settled).equals(draft.next);
  }

  static void openNext(Draft draft) {
    Instant tick = draft.next;
    if (hasChanged(draft)) {
      Instant replaced = replacedUntil(draft, tick, draft.latest);
      if (draft.rules.isTooLate(tick, draft.now)) {
        // It will not run, so it replaces no tick that still can.
        replaced = min(replaced, MissedTicks.tooLateUntil(draft));
      }
      draft.settle(replaced);
    } else {
      try {
        draft.settle(tick);
      } catch (Timetable.FailedException logged) {
        draft.settled = tick;
        draft.next = Timetable.UNKNOWN;
      }
    }
    draft.latest = tick;
    draft.open = new Open(tick, 0);
  }

  /**
   * Decides for the new schedule's latest past tick, while the stored one is not due. An owed tick
   * that is too late is then reported as missed, so it is owed only if it has the stored one's
   * work.
   */
  private static boolean isOwed(Draft draft, Instant past) {
    CalendarPeriod period = Cadence.from(past, draft.timetable).periodOf(past).orElse(null);
    boolean hasStoredWork =
        period != null && period.contains(draft.next) && !period.contains(draft.latest);
    if (!hasStoredWork && draft.rules.isTooLate(past, draft.now)) {
      return false;
    }
    if (period != null && !mayDifferOnlyInZone(draft, past, period)) {
      if (hasStoredWork) {
        return true;
      }
      if (!period.isDate() && period.contains(draft.latest)) {
        return false;
      }
    }
    return draft.latest == null
        || draft.next.equals(Timetable.NEVER)
        || Duration.between(past, draft.next).compareTo(Duration.between(draft.latest, past)) < 0;
  }

  private static boolean mayDifferOnlyInZone(Draft draft, Instant past, CalendarPeriod period) {
    Duration margin = period.isDate() ? DATE_MARGIN : MARGIN;
    return !past.plus(margin).isBefore(draft.next)
        || (draft.latest != null && !past.minus(margin).isAfter(draft.latest));
  }

  /**
   * Returns until when a tick of an earlier schedule replaces past ticks: to the end of its period,
   * or without one, for half of the smaller of the two schedules' gaps.
   */
  private static Instant replacedUntil(Draft draft, Instant tick, @Nullable Instant previous) {
    Instant first = draft.timetable.after(tick);
    if (!draft.isDue(first)) {
      return tick;
    }
    Cadence cadence = Cadence.from(first, draft.timetable);
    Optional<CalendarPeriod> period = cadence.periodOf(tick);
    if (period.isPresent()) {
      return min(draft.now, period.get().end().minusMillis(1));
    }
    long gap = cadence.shortestGap().toSeconds();
    if (previous != null) {
      gap = Math.min(gap, Duration.between(previous, tick).toSeconds());
    }
    Duration half = Duration.ofSeconds(Math.max(0, gap / 2));
    return half.compareTo(tick.until(draft.now)) < 0 ? tick.plus(half) : draft.now;
  }

  /**
   * Logs a change.
   *
   * @param first the new schedule's first tick that was not settled before the change
   * @param last the old schedule's last tick
   * @param owed its next tick, if that is due
   */
  private static void report(
      Draft draft, Instant first, @Nullable Instant last, @Nullable Instant owed) {
    String text = "has a new schedule";
    if (owed != null) {
      text += ", but still owes the old one's tick of " + owed;
    }
    if (first.isAfter(draft.settled)) {
      draft.report(Level.INFO, text);
      return;
    }
    Instant until = draft.timetable.earliestOfLast(1, first, draft.settled);
    text +=
        "; of the time before the change, it omits %s%s"
            .formatted(
                Draft.ticksText(draft.countOf(first, until), first, until),
                owed != null && draft.timetable.hasTick(owed) ? ", except that one" : "");
    Cadence cadence = Cadence.from(first, draft.timetable);
    // Of three consecutive periods, the two old ticks leave at least one without a run.
    Optional<Instant> withoutRun =
        Stream.iterate(first, tick -> !tick.isAfter(until), draft.timetable::after)
            .limit(3)
            .filter(tick ->
                cadence
                    .periodOf(tick)
                    .filter(period -> !period.contains(last) && !period.contains(owed))
                    .isPresent())
            .findFirst();
    if (withoutRun.isPresent()) {
      draft.report(
          Level.WARNING,
          "%s; that leaves a calendar period without a run; if its work is missing, use leasehold jobs run NAME --tick %s%s"
              .formatted(
                  text,
                  withoutRun.get(),
                  withoutRun.get().equals(until) ? "" : ", and likewise for later periods"));
    } else {
      draft.report(Level.INFO, text + "; if that work is missing, use leasehold jobs run");
    }
  }
}
