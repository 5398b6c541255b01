package io.leasehold.partition;

import io.leasehold.singleton.SingletonContext;

/** The context of one run of a partition's task, tied to one grant of its lease. Thread-safe. */
public interface PartitionContext extends SingletonContext {

  /** Returns the partition's number, from 0 to {@code count() - 1}. */
  int partition();

  /** Returns the total number of partitions. */
  int count();

  /** Returns the name of the partition's lease, under which a resource should store the token. */
  String leaseName();
}
