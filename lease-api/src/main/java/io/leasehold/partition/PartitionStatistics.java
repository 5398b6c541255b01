package io.leasehold.partition;

import java.util.List;

/** The live counters of one worker. Thread-safe. */
public interface PartitionStatistics {

  /** Returns the number of workers that share the partitions, as this worker last saw it. */
  int workers();

  /** Returns the number of local tasks that are cancelled and have not stopped yet. */
  int stopping();

  /** Returns the number of local task starts. */
  long taskStarts();

  /** Returns the number of local tasks that threw without being cancelled. */
  long taskFailures();

  /** Returns the partitions whose task keeps failing on this worker, in ascending order. */
  List<Integer> failing();

  /**
   * Returns the partitions whose local task is still running a TTL after its cancellation and its
   * grace, in ascending order.
   */
  List<Integer> stuck();

  /** Returns whether this worker has lowered its share because its tasks fail. */
  boolean backingOff();

  /**
   * Returns the partitions that this worker has seen free for at least a TTL, in ascending order.
   * The retry interval after the end of a task does not count. Empty while the worker is not part
   * of the group.
   */
  List<Integer> unowned();
}
