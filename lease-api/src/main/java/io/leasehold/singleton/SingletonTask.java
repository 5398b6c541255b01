package io.leasehold.singleton;

/** A blocking {@link Singleton} task. */
@FunctionalInterface
public interface SingletonTask {

  /**
   * Runs on a dedicated thread. Must finish its step and return once {@link
   * SingletonContext#isCancelled()} is true. The lease is neither released nor reacquired until
   * then, so a task that ignores cancellation prevents this node from leading again.
   *
   * <p>The thread is interrupted when the lease is lost, and when the {@linkplain
   * Singleton.Builder#shutdownGrace grace} of a stop ends. Pause with {@link
   * SingletonContext#sleep}, so that a stop need not wait for that.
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
