package io.leasehold.singleton;

/**
 * The live counters and problems of a {@link Singleton} on this node. Thread-safe; no method
 * blocks.
 *
 * @since release 6
 */
public interface SingletonStatistics {

  /** Returns the number of local task starts. Stopping the singleton does not reset it. */
  long taskStarts();

  /** Returns the number of local tasks that threw without being cancelled. */
  long taskFailures();

  /**
   * Returns whether the task has thrown three times in a row on this node. This ends when the task
   * returns, when the singleton stops, or after the retry interval and one more minute without a
   * failure.
   *
   * <p>A periodic task is failing from a tick that throws, cannot be claimed, or is skipped because
   * an earlier run continues. This lasts until a run succeeds or this node no longer holds the
   * lease.
   */
  boolean failing();

  /** Returns whether the local task was cancelled over a TTL ago and is still running. */
  boolean stuck();

  /**
   * Returns whether this node would start the task if it had the lease. That includes the time in
   * which the store is unavailable or the provider is closed. It excludes a cooldown, the retry
   * interval after the end of a task, and the time in which the singleton is not started.
   */
  boolean waiting();
}
