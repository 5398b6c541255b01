package io.leasehold.partition;

/** The blocking task of a partition. */
@FunctionalInterface
public interface PartitionTask {

  /**
   * Runs on a dedicated thread, and is cancelled when the partition moves, the worker stops or the
   * lease is lost. Must then finish its step and return, because the partition is released only
   * afterwards.
   *
   * <p>The thread is interrupted when the lease is lost, and when the {@linkplain
   * Partitions.Builder#shutdownGrace grace} ends. A task that has never checked for its
   * cancellation gets no grace.
   *
   * <p>A task that returns or throws without being cancelled releases its partition, and starts
   * again after the {@linkplain Partitions.Builder#retryInterval retry interval}. After three
   * failures in a row, other workers try the partition.
   *
   * @throws Exception on any failure, which is logged
   */
  void run(PartitionContext context) throws Exception;
}
