package io.leasehold.partition;

import java.time.Duration;

/**
 * Limits the load of a large group whose partitions are free. Every grant is an event for every
 * worker that watches the partitions, so an unpaced start can delay renewals until leases are lost.
 * Not thread-safe.
 */
final class ColdStart {

  private static final Duration PAUSE_PER_THOUSAND = Duration.ofMillis(200);
  private static final Duration BACKLOG_PER_THOUSAND = Duration.ofSeconds(4);
  private static final int PAUSES_MAX = 6;

  /** The watch events that a group's pending acquires of free partitions may cause. */
  private static final int EVENTS_MAX = 50_000;

  /** Also bounds the rejected requests of a client at its lease limit. */
  private static final int ACQUIRES_MAX = 256;

  private final int count;
  private final Duration pause;
  private int pausesLeft = PAUSES_MAX;
  private int knownWorkers;
  private int waitsLeft = PAUSES_MAX;
  private int knownHeld;

  ColdStart(int count) {
    this.count = count;
    this.pause = PAUSE_PER_THOUSAND.multipliedBy(count / 1_000);
  }

  /** Returns the length of one pause; zero for a small group. */
  Duration pause() {
    return pause;
  }

  /**
   * Returns how long to postpone the first plan. While no partition is held and workers keep
   * arriving, early workers would only start tasks that soon move. Once zero, it stays zero.
   */
  Duration nextPause(int workers, boolean anyHeld) {
    if (anyHeld || workers <= knownWorkers || pausesLeft == 0) {
      pausesLeft = 0;
      return Duration.ZERO;
    }
    knownWorkers = pausesLeft == PAUSES_MAX ? 0 : workers; // the first pause is for registering
    pausesLeft--;
    return pause;
  }

  /**
   * Returns how long a latecomer waits while a large group is still taking its partitions. Founders
   * would not notice that it takes theirs, and would wait for them. Once zero, it stays zero.
   */
  Duration nextWait(int workers, int held) {
    boolean starting = held > knownHeld && (long) (count - held) * workers > EVENTS_MAX;
    knownHeld = held;
    waitsLeft = starting ? waitsLeft - 1 : -1;
    return waitsLeft >= 0 ? pause : Duration.ZERO;
  }

  /**
   * Returns how many free partitions one worker may request at a time. One join or leave frees too
   * few to lower this limit.
   */
  static int acquiresMax(int free, int workers) {
    return (long) free * workers <= EVENTS_MAX
        ? ACQUIRES_MAX
        : Math.max(1, Math.min(ACQUIRES_MAX, EVENTS_MAX / workers / workers));
  }

  /** Returns whether a new group starts with a {@link Founding}, which needs the pauses. */
  static boolean isLarge(int count, int workers) {
    return count >= 1_000 && (long) count * workers > EVENTS_MAX;
  }

  /**
   * Like {@link #acquiresMax}, for a founder. Latecomers and workers of earlier releases still
   * receive its grants, but founders times other workers is at most a quarter of the workers
   * squared.
   */
  static int founderAcquiresMax(int count, int workers) {
    return Math.min(ACQUIRES_MAX, 4 * acquiresMax(count, workers));
  }

  /** Returns how long the pacing may keep healthy workers from taking their partitions. */
  static Duration backlog(int count) {
    return BACKLOG_PER_THOUSAND.multipliedBy(count / 1_000);
  }
}
