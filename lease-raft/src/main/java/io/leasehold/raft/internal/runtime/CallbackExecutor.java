package io.leasehold.raft.internal.runtime;

import io.leasehold.concurrent.Threads;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The default executor for handlers and completions. Application code may block, so daemon threads
 * are added on demand, up to {@value #THREADS_MAX}, and end when idle. Tasks queue when no thread
 * is available. Thread-safe.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
  private static final int THREADS_MAX = 256;
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofMillis(50);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean waking = new AtomicBoolean();
  private final AtomicBoolean retrying = new AtomicBoolean();
  private final ThreadLocal<Boolean> isMine = ThreadLocal.withInitial(() -> false);
  private final Timer timer;
  private final ThreadPoolExecutor pool;

  /** Creates an executor whose threads are named after the node. The timer retries queued tasks. */
  public CallbackExecutor(String node, Timer timer) {
    this(
        timer,
        new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            IDLE.toMillis(),
            TimeUnit.MILLISECONDS,
            new SynchronousQueue<>(),
            Threads.numberedDaemons("lease-callbacks-" + node)));
  }

  /** The pool must reject a task when it has no free thread. */
  public CallbackExecutor(Timer timer, ThreadPoolExecutor pool) {
    this.timer = timer;
    this.pool = pool;
  }

  @Override
  public void execute(Runnable task) {
    if (pool.isShutdown()) {
      throw new RejectedExecutionException("the callback executor is closed");
    }
    tasks.add(task);
    wakeOne();
  }

  /**
   * Wakes one worker unless one is already waking. Each worker wakes the next before it runs a
   * task, so the number of threads follows the amount of work.
   */
  private void wakeOne() {
    if (!waking.compareAndSet(false, true)) {
      return;
    }
    boolean begun = false;
    try {
      begun = begin();
    } finally {
      if (!begun) {
        waking.set(false);
      }
    }
    if (!begun && pool.isShutdown()) {
      drain(); // closed concurrently; other submitters may rely on the worker that never started
    } else if (!begun) {
      retryLater();
    }
  }

  /** Returns whether a worker started. */
  private boolean begin() {
    try {
      pool.execute(this::work);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // all workers are busy, and poll the queue when they finish
    } catch (OutOfMemoryError e) {
      LOG.warn(
          "Cannot start a callback thread; retrying. Check the process's thread and memory limits",
          e);
      return false;
    }
  }

  /** Covers a task that arrives just after the last worker found the queue empty. */
  private void retryLater() {
    if (!pool.isShutdown() && retrying.compareAndSet(false, true)) {
      try {
        Timer.Cancellable unused = timer.schedule(RETRY, this::retry);
      } catch (Error e) {
        retrying.set(false);
        throw e;
      }
    }
  }

  private void retry() {
    retrying.set(false);
    if (!tasks.isEmpty()) {
      wakeOne();
    }
  }

  private void work() {
    waking.set(false); // before polling, so that a later submitter wakes another worker
    isMine.set(true);
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      if (!tasks.isEmpty()) {
        wakeOne();
      }
      run(task);
    }
  }

  private void drain() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      run(task);
    }
  }

  /** Runs application code and logs anything that it throws. */
  static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      LOG.warn("A callback failed", e);
    }
  }

  /** Waits briefly for running callbacks, unless called from one. */
  @Override
  public void close() {
    pool.shutdown();
    if (isMine.get()) {
      return;
    }
    try {
      if (!pool.awaitTermination(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.info("Callbacks are still running at shutdown; not waiting for them");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
