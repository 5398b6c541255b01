package io.leasehold.partition;

/**
 * The blocking task of a partition.
 *
 * @since release 3
 */
@FunctionalInterface
public interface PartitionTask {

  /**
   * Runs on a dedicated thread, which by default is interrupted when the partition moves, the
   * worker stops or the lease is lost. Must then return promptly, because the partition is released
   * only afterwards.
   *
   * <p>The interrupt can abandon a call that still takes effect, or break a client's {@code
   * close()}. With a client such as Kafka's, MongoDB's or Lettuce, {@linkplain
   * Partitions.Builder#interruptOnCancel turn the interrupt off}, and give the task's calls
   * timeouts.
   *
   * <p>A task that returns or throws without being cancelled releases its partition, and starts
   * again after the {@linkplain Partitions.Builder#retryInterval retry interval}. After three
   * failures in a row, other workers try the partition.
   *
   * @throws Exception on any failure, which is logged
   */
  void run(PartitionContext context) throws Exception;
}
