package io.leasehold.internal.partition;

import io.leasehold.Internal;
import io.leasehold.internal.singleton.ShutdownGrace;
import io.leasehold.partition.Partitions;
import java.util.Optional;

/**
 * Gives a framework access to a worker's grace.
 *
 * @hidden
 */
@Internal
public final class PartitionGrace {

  private PartitionGrace() {}

  /** Returns the grace of all the worker's tasks, or none for a mock. */
  public static ShutdownGrace of(Partitions worker) {
    return Optional.ofNullable(worker.grace).orElse(ShutdownGrace.NONE);
  }
}
