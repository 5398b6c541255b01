package io.leasehold.partition;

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
}
