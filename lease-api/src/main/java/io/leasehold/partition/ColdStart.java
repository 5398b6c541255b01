package io.leasehold.partition;

import java.time.Duration;

/**
 * Limits the load of a large group whose partitions are free. Every grant is an event for every
 * worker that watches the partitions, so an unpaced start can delay renewals until leases are lost.
 * Not thread-safe.
 *
 * <p>One pause lasts 200 ms per full 1,000 partitions. A new group waits for two pauses, or for up
 * to ten while workers keep arriving. A worker that arrives after the first grant waits for up to
 * six pauses while the others start their shares. Free partitions are adopted 4 s later per full
 * 1,000 partitions.
 *
 * <p>A new group of at least 1,000 partitions avoids the events through a {@link Founding} if
 * partitions times workers exceeds 50,000. Late workers still receive them, as do the workers of a
 * running group that has lost its leases.
 */
final class ColdStart {

  private static final Duration PAUSE_PER_THOUSAND = Duration.ofMillis(200);
  private static final Duration BACKLOG_PER_THOUSAND = Duration.ofSeconds(4);
  private static final int PAUSES_MAX = 10;
  private static final int WAITS_MAX = 6;

  /** The watch events that a group's pending acquires of free partitions may cause. */
  private static final int EVENTS_MAX = 50_000;

  /**
   * The most free partitions that one worker requests at a time. This also bounds the rejected
   * requests of a client that has reached its lease limit.
   */
  private static final int ACQUIRES_MAX = 256;

  private final int count;
  private final Duration pause;
  private int pausesLeft = PAUSES_MAX;
  private int knownWorkers;
  private int waitsLeft = WAITS_MAX;
  private int knownHeld;

  ColdStart(int count) {
    this.count = count;
    this.pause = PAUSE_PER_THOUSAND.multipliedBy(count / 1_000);
  }

  /**
   * Returns the length of each {@linkplain #nextPause pause} before a starting worker's first plan;
   * zero for fewer than 1,000 partitions.
   */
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
    // Workers may still be registering during the first pause, so allow a second one.
    knownWorkers = pausesLeft == PAUSES_MAX ? 0 : workers;
    pausesLeft--;
    return pause;
  }

  /**
   * Returns how long a worker that joined late waits while a large group is still acquiring its
   * partitions. The {@linkplain Founding founders} would not notice if it took partitions of their
   * shares, and would keep waiting for those. Once the result is zero, it stays zero.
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
        : Math.clamp(EVENTS_MAX / workers / workers, 1, ACQUIRES_MAX);
  }

  /**
   * Returns whether a new group is large enough to start with a {@link Founding}. That requires a
   * nonzero {@link #pause()}, during which the workers register.
   */
  static boolean isLarge(int count, int workers) {
    return count >= 1_000 && (long) count * workers > EVENTS_MAX;
  }

  /**
   * Like {@link #acquiresMax}, but up to four times as high, for a {@linkplain Founding founder}.
   * Founders do not watch partitions, so their grants cause events only for workers that joined
   * later. Among n workers, there are at most n * n / 4 pairs of a founder and such a watcher.
   */
  static int founderAcquiresMax(int count, int workers) {
    return Math.min(ACQUIRES_MAX, 4 * acquiresMax(count, workers));
  }

  /** Returns how long partitions may stay free only because this class throttles the workers. */
  static Duration backlog(int count) {
    return BACKLOG_PER_THOUSAND.multipliedBy(count / 1_000);
  }
}
