package io.leasehold.singleton;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The live counters and problems of a {@link Singleton} on this node. Thread-safe; no method
 * blocks.
 */
public interface SingletonStatistics {

  /** Returns the number of local task starts. Stopping the singleton does not reset it. */
  long taskStarts();

  /** Returns the number of local tasks that threw without being cancelled, or timed out. */
  long taskFailures();

  /**
   * Returns whether the task has thrown three times in a row on this node. This ends when the task
   * returns, when the singleton stops, or after the retry interval and one more minute without a
   * failure.
   *
   * <p>A job is failing on the node that holds its lease, from a tick that fails, is left
   * unfinished or is skipped, until that tick or a later one succeeds or an operator skips it.
   * After an {@linkplain Singleton.Builder#atLeastOnce abandoned tick} that lasts at least ten
   * minutes. This comes from the job's record, so it survives a move and a restart. A job is also
   * failing while its calendar throws, and while its record is unknown, is in the future, or cannot
   * be read or saved. The ticks of a {@linkplain #pausedSince paused} job do not count.
   */
  boolean failing();

  /** Returns whether the local task is still running a TTL after its cancellation and its grace. */
  boolean stuck();

  /**
   * Returns whether this node would start the task if it had the lease. That includes the time in
   * which the store is unavailable or the provider is closed. It excludes a cooldown, the retry
   * interval after the end of a task, and the time in which the singleton is not started.
   */
  boolean waiting();

  /**
   * Returns whether the singleton has a schedule. Otherwise it has no ticks, successes or run
   * times.
   */
  boolean scheduled();

  /**
   * Returns when a tick last succeeded on any node, by the job's record as this node last held it.
   * A node that does not hold the lease may lack a later success.
   */
  Optional<Instant> lastSuccess();

  /**
   * Returns the number of ticks that were closed without a success since the last success. Like the
   * next three methods, this comes from the job's record, and is zero unless this node holds the
   * lease.
   */
  default long missedTicks() {
    return 0;
  }

  /** Returns the number of ticks that any node has skipped, without those that an operator has. */
  default long skippedTicks() {
    return 0;
  }

  /** Returns the number of ticks that any node has abandoned. */
  default long abandonedTicks() {
    return 0;
  }

  /** Returns for how long the earliest tick without any attempt has been due; zero if paused. */
  default Duration overdue() {
    return Duration.ZERO;
  }

  /**
   * Returns since when the job is {@linkplain Jobs#pause paused}. It is empty if the job is not
   * paused, or this node does not hold its lease.
   */
  default Optional<Instant> pausedSince() {
    return Optional.empty();
  }

  /**
   * Returns the next scheduled time, whether or not this node holds the lease. It is empty while
   * the singleton is not started, and if its calendar has given no further time. A calendar is not
   * called after the provider has closed.
   */
  Optional<Instant> nextTick();

  /**
   * Returns the scheduled time of the tick that is running on this node, even if it is cancelled.
   */
  Optional<Instant> runningTick();

  /** Returns the number of ticks that have ended on this node, with any result. */
  long finishedRuns();

  /** Returns the total duration of the {@link #finishedRuns}. */
  Duration totalRunTime();
}
