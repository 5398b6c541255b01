package io.leasehold.partition;

import java.util.concurrent.CompletionStage;

/** A partition's task that needs no dedicated thread. */
@FunctionalInterface
public interface AsyncPartitionTask {

  /**
   * Starts the task without blocking. The task must stop promptly when {@linkplain
   * PartitionContext#onCancel cancelled}, but only after its pending writes have ended, so give
   * those a timeout. Different partitions may start concurrently.
   *
   * @return completes, normally or exceptionally, when the task has fully stopped; this has the
   *     same effect as the end of {@link PartitionTask#run}
   * @throws Exception if the task could not start and left nothing running
   */
  CompletionStage<?> start(PartitionContext context) throws Exception;
}
