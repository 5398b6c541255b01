package io.leasehold.internal.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

/** Creates the library's thread pools. No thread starts before the first task. */
public final class Pools {

  /** Returns a pool that gives each task a thread immediately, and ends idle threads. */
  public static ThreadPoolExecutor cached(Duration idle, ThreadFactory threads) {
    return new ThreadPoolExecutor(
        0, Integer.MAX_VALUE, idle.toNanos(), NANOSECONDS, new SynchronousQueue<>(), threads);
  }

  /** Returns a pool with an unbounded queue and up to {@code size} threads, which end if idle. */
  public static ThreadPoolExecutor limited(int size, Duration idle, ThreadFactory threads) {
    var pool =
        new ThreadPoolExecutor(
            size, size, idle.toNanos(), NANOSECONDS, new LinkedBlockingQueue<>(), threads);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Returns a pool with an unbounded queue and one thread, which stays until the shutdown. */
  public static ThreadPoolExecutor single(ThreadFactory threads) {
    return single(Integer.MAX_VALUE, threads);
  }

  /** Like {@link #single(ThreadFactory)}, but rejects a task while the queue is full. */
  public static ThreadPoolExecutor single(int queuedMax, ThreadFactory threads) {
    return new ThreadPoolExecutor(
        1, 1, 0, NANOSECONDS, new LinkedBlockingQueue<>(queuedMax), threads);
  }

  /**
   * Returns a scheduler with one thread, which forgets a cancelled task immediately.
   *
   * @param onThreadEnd receives the failure that ends a thread, on that thread
   */
  public static ScheduledThreadPoolExecutor timer(
      ThreadFactory threads, Consumer<Throwable> onThreadEnd) {
    var pool =
        new ScheduledThreadPoolExecutor(
            1,
            work -> {
              Thread thread = threads.newThread(work);
              thread.setUncaughtExceptionHandler((_, failure) -> onThreadEnd.accept(failure));
              return thread;
            });
    pool.setRemoveOnCancelPolicy(true);
    return pool;
  }

  private Pools() {}
}
