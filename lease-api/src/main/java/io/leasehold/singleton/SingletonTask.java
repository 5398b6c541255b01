package io.leasehold.singleton;

/** A blocking {@link Singleton} task. */
@FunctionalInterface
public interface SingletonTask {

  /**
   * Runs on a dedicated thread, which by default is interrupted on cancellation. Must return
   * promptly once {@link SingletonContext#isCancelled()} is true. The lease is neither released nor
   * reacquired until then, so a task that ignores cancellation prevents this node from leading
   * again.
   *
   * <p>Every graceful stop cancels the task. The interrupt can abandon a call that still takes
   * effect, or break a client's {@code close()}. With a client such as Kafka's, MongoDB's or
   * Lettuce, {@linkplain Singleton.Builder#interruptOnCancel turn the interrupt off}, and give the
   * task's calls timeouts.
   *
   * <p>Returning or throwing releases the lease. This node competes again after the {@linkplain
   * Singleton.Builder#retryInterval retry interval}, so the task runs many times, here or on other
   * nodes, until the singleton is stopped. A {@linkplain
   * Singleton.Builder#every(java.time.Duration) periodic} task instead keeps the lease, and runs
   * again at the next tick.
   *
   * @throws Exception on any failure, which is logged
   */
  void run(SingletonContext context) throws Exception;
}
