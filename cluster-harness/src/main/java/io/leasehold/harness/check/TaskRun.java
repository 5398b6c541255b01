package io.leasehold.harness.check;

import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HistoryEvent.Task;
import io.leasehold.harness.check.history.HistoryEvent.Task.Moment;
import org.jspecify.annotations.Nullable;

/**
 * The recorded events of one singleton task run or one recipe grant. Immutable.
 *
 * @param first the earliest event
 * @param last the latest event
 * @param firstAlive the first alive sample
 * @param lastAlive the last alive sample
 * @param over the first not-alive sample or cancellation
 */
record TaskRun(
    Task first,
    Task last,
    @Nullable Task firstAlive,
    @Nullable Task lastAlive,
    @Nullable Task over) {

  static TaskRun of(Task line) {
    boolean alive = line.moment() == Moment.ALIVE;
    boolean over = line.moment() == Moment.NOT_ALIVE || line.moment() == Moment.CANCEL;
    return new TaskRun(line, line, alive ? line : null, alive ? line : null, over ? line : null);
  }

  /** Returns a copy that includes another event. */
  TaskRun and(Task line) {
    TaskRun seen = of(line);
    return new TaskRun(
        line.at() < first.at() ? line : first,
        line.at() >= last.at() ? line : last,
        earlier(firstAlive, seen.firstAlive),
        later(lastAlive, seen.lastAlive),
        earlier(over, seen.over));
  }

  private static @Nullable Task earlier(@Nullable Task one, @Nullable Task other) {
    return one == null || (other != null && other.at() < one.at()) ? other : one;
  }

  private static @Nullable Task later(@Nullable Task one, @Nullable Task other) {
    return one == null || (other != null && other.at() > one.at()) ? other : one;
  }

  Handle handle() {
    return first.handle();
  }

  long token() {
    return first.token();
  }

  /** The latest possible start time. */
  long begunAt() {
    return first.at();
  }

  /** The earliest possible end time. */
  long seenUntil() {
    return last.from();
  }

  /** The end of the first alive sample, or {@link Call#NEVER}. */
  long aliveAt() {
    return firstAlive == null ? Call.NEVER : firstAlive.at();
  }

  /** The start of the last alive sample, or {@link Long#MIN_VALUE} if there is none. */
  long aliveUntil() {
    return lastAlive == null ? Long.MIN_VALUE : lastAlive.from();
  }

  /** The latest possible end time: the recorded one, or else the end of the process. */
  long endedBy(History history) {
    return last.moment() == Moment.END
        ? last.at()
        : Math.min(history.nodeOf(handle()).diedAt(), history.endedAt());
  }
}
