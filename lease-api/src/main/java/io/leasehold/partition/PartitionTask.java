package io.leasehold.partition;

/**
 * The blocking task of a partition.
 *
 * @since release 3
 */
@FunctionalInterface
public interface PartitionTask {

  /**
   * Runs on a dedicated thread, which is interrupted when the partition moves or its lease is lost.
   * Must then return promptly, because the partition is released only afterwards.
   *
   * <p>A task that returns or throws without being cancelled releases its partition, and starts
   * again after the {@linkplain Partitions.Builder#retryInterval retry interval}. After three
   * failures in a row, other workers try the partition.
   *
   * @throws Exception on any failure, which is logged
   */
  void run(PartitionContext context) throws Exception;
}
