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
   * <p>A periodic task is failing from a tick that throws, times out, cannot be claimed, or is
   * skipped because an earlier run continues. This lasts until a run succeeds or this node no
   * longer holds the lease. It is also failing while its calendar throws, and for at least ten
   * minutes after it has {@linkplain Singleton.Builder#atLeastOnce abandoned a tick}.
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
   * Returns when a tick last ended on this node without an exception or a cancellation. Other nodes
   * and earlier processes may have later successes.
   */
  Optional<Instant> lastSuccess();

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
