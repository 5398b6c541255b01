package io.leasehold.partition;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The consecutive failures of each partition's task on this worker. Not thread-safe. */
final class TaskHistory {

  /** The number of consecutive failures from which a task counts as failing persistently. */
  static final int REPEATED = 3;

  /** A free partition's back-off doubles only once, because nobody is doing its work. */
  private static final int FREE_BACK_OFF_MAX = 2;

  /**
   * @param lasted the ticks that the last run took, or zero if it exceeded {@link
   *     WorkerClock#longRun}
   */
  private record Streak(int failures, long at, long lasted) {}

  private final WorkerClock clock;
  private final Map<Integer, Streak> streaks = new TreeMap<>();
  private long lastLasted;

  TaskHistory(WorkerClock clock) {
    this.clock = clock;
  }

  void failed(int partition, long lasted) {
    lastLasted = lasted > clock.longRun ? 0 : lasted;
    int earlier = lasted > clock.longRun ? 0 : failures(partition);
    streaks.put(partition, new Streak(earlier + 1, clock.now(), lastLasted));
  }

  void succeeded(int partition) {
    streaks.remove(partition);
  }

  void clear() {
    streaks.clear();
  }

  int failures(int partition) {
    Streak streak = streaks.get(partition);
    return streak == null ? 0 : streak.failures();
  }

  boolean hasFailedSince(int partition, long time) {
    Streak streak = streaks.get(partition);
    return streak != null && streak.at() >= time;
  }

  /**
   * Returns whether a run of this many ticks counts as a success: it must exceed both the TTL and
   * twice the length of the last failed run.
   */
  boolean isSuccess(int partition, long lasted) {
    Streak streak = streaks.get(partition);
    return lasted > Math.max(clock.ttl, 2 * (streak == null ? lastLasted : streak.lasted()));
  }

  /**
   * Returns whether this worker is backing off from a partition whose task keeps failing. The
   * back-off is long enough for another worker to try the partition. It starts at two grace
   * periods, and each further failure doubles it: up to four, or 16 while another worker holds the
   * partition.
   */
  boolean isPaused(int partition, boolean free) {
    Streak streak = streaks.get(partition);
    if (streak == null || streak.failures() < REPEATED) {
      return false;
    }
    int nth = streak.failures() - REPEATED + 1;
    return clock.since(streak.at()) < clock.backOff(free ? Math.min(nth, FREE_BACK_OFF_MAX) : nth);
  }

  /** Returns the partitions that keep failing and are still being tried, in ascending order. */
  Stream<Integer> failing() {
    long recently = clock.now() - clock.backOff(FREE_BACK_OFF_MAX) - 2 * clock.longRun;
    return streaks.keySet().stream()
        .filter(it -> failures(it) >= REPEATED && hasFailedSince(it, recently));
  }
}
