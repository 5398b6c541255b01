package io.leasehold.time;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.concurrent.StackRoom;
import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A real-time timer with one daemon thread. Tasks should be short, since they delay each other;
 * their exceptions are logged. Tasks scheduled after {@link #close()} are dropped. Thread-safe.
 *
 * <p>The thread has the context class loader of the timer's creator, and no inheritable
 * thread-locals.
 */
public final class ExecutorTimer implements Timer, AutoCloseable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(ExecutorTimer.class);
  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();
  private static final long PLACEHOLDER_MILLIS = 100;

  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> onError;
  private volatile Future<?> placeholder = CompletableFuture.completedFuture(null);

  /** Creates a timer whose thread has the given name. */
  public ExecutorTimer(String threadName) {
    this(threadName, _ -> {});
  }

  /**
   * @param threadName the name of its thread
   * @param onError receives a task's {@link Error} and anything that ends the thread, which is then
   *     replaced. It should not allocate, since the heap may be exhausted
   */
  public ExecutorTimer(String threadName, Consumer<Throwable> onError) {
    this(ThreadContext.capture().daemons(requireNonNull(threadName, "threadName")), onError);
  }

  private ExecutorTimer(ThreadFactory threads, Consumer<Throwable> onError) {
    this.onError = requireNonNull(onError, "onError");
    executor = Pools.timer(threads, this::replaceThread);
    // The JVM allocates when it first links a call, so link this one before the heap can be full.
    LockSupport.parkNanos(0);
  }

  /**
   * Returns a timer whose threads may outlive the calling application.
   *
   * @hidden
   */
  @Internal
  public static ExecutorTimer shared(String threadName) {
    return new ExecutorTimer(task -> Threads.sharedDaemon(threadName, task), _ -> {});
  }

  /**
   * Sets the number of threads, so that tasks can overlap. Only one thread may call this.
   *
   * @hidden
   */
  @Internal
  public void resize(int threads) {
    int before = executor.getCorePoolSize();
    if (threads < before) {
      executor.setCorePoolSize(threads);
      executor.setMaximumPoolSize(threads);
    } else if (threads > before) {
      executor.setMaximumPoolSize(threads);
      try {
        executor.setCorePoolSize(threads);
      } finally {
        // If no thread can start, callers of schedule must not try again, and fail.
        executor.setCorePoolSize(Math.clamp(executor.getPoolSize(), before, threads));
      }
    }
  }

  /**
   * Reports the failure, and retries until a new timer thread starts. The executor itself tries
   * only once, which fails while the heap is full.
   */
  private void replaceThread(Throwable failure) {
    onError.accept(failure);
    while (true) {
      try {
        executor.prestartCoreThread();
        return;
      } catch (Error _) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    StackRoom.requireForExecutor();
    try {
      keepAnEarlierTask();
      ScheduledFuture<?> future =
          executor.schedule(
              () -> runLogged(task), Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
      return () -> cancel(future);
    } catch (RejectedExecutionException closed) {
      return () -> {};
    }
  }

  /** A method, because the rules for BlockHound refer to it by name. */
  private static void cancel(Future<?> task) {
    StackRoom.requireForExecutor();
    task.cancel(false);
  }

  /**
   * The executor wakes its thread for each task that becomes the earliest. An empty task ahead of
   * them saves that switch for each request's timeout, which is nearly always cancelled.
   */
  private void keepAnEarlierTask() {
    if (placeholder.isDone()) {
      placeholder = executor.schedule(() -> {}, PLACEHOLDER_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Drops pending tasks and stops the thread, without waiting for a running task. */
  @Override
  public void close() {
    executor.shutdownNow();
  }

  private void runLogged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      if (failure instanceof Error) {
        onError.accept(failure);
      }
      LOGGER.log(System.Logger.Level.ERROR, "A scheduled task failed", failure);
    }
  }
}
