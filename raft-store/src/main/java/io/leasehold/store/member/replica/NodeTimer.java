package io.leasehold.store.member.replica;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A node's single thread for scheduled and deferred tasks. Thread-safe. After {@link #close},
 * scheduled tasks are dropped and {@link #execute} runs on the caller's thread.
 */
public final class NodeTimer implements Timer, Executor, AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(NodeTimer.class);

  private final ScheduledThreadPoolExecutor thread;
  private final Consumer<Throwable> fatal;

  /**
   * @param fatal receives a task's {@link Error} and anything that ends the thread. A lack of
   *     threads only ends the task
   */
  NodeTimer(String name, Consumer<Throwable> fatal) {
    this.fatal = fatal;
    thread = Pools.timer(Threads.daemons(name), fatal);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    try {
      Future<?> scheduled =
          thread.schedule(guarded(task), Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
      return () -> {
        var _ = scheduled.cancel(false);
      };
    } catch (RejectedExecutionException _) {
      return () -> {};
    }
  }

  void repeat(Duration pause, Runnable task) {
    // Reschedule after each run: the executor silently drops a periodic task that it fails to
    // requeue.
    var _ =
        schedule(
            pause,
            () -> {
              runLogged(task);
              repeat(pause, task);
            });
  }

  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(guarded(task));
    } catch (RejectedExecutionException _) {
      task.run();
    }
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        runLogged(task);
      } catch (Throwable e) {
        fatal.accept(e);
      }
    };
  }

  private static void runLogged(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("Timer task failed", e);
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      LOG.warn("A timer task cannot start a thread; check the process's thread limit", e);
    }
  }

  /** Drops scheduled tasks and waits briefly for the running one. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      var _ = thread.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
