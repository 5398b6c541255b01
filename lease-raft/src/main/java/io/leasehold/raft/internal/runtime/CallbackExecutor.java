package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pool for tasks that may block. It takes {@link WorkerThreads} on demand. Thread-safe.
 *
 * <p>Tasks queue when {@value #THREADS} threads are busy, so that a burst shares threads. A fixed
 * limit would deadlock once every thread waits for a queued task. The limit therefore rises as far
 * as needed to start a minimum number of queued tasks per {@link #TICK}.
 */
public final class CallbackExecutor implements Executor, AutoCloseable {

  static final Duration TICK = Duration.ofMillis(50);

  private static final QueuedLogger LOG = QueuedLogger.of(CallbackExecutor.class);
  private static final int THREADS = 256;

  /**
   * The minimum number of queued tasks to start per tick. It is enough to end a deadlock, but does
   * not create a thread for each task of a slow backlog.
   */
  private static final int STARTS_PER_TICK = 16;

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean waking = new AtomicBoolean();
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final AtomicBoolean warned = new AtomicBoolean();
  private final AtomicInteger workers = new AtomicInteger();
  private final AtomicInteger startsInTick = new AtomicInteger();
  private final ThreadLocal<Boolean> isMine = ThreadLocal.withInitial(() -> false);
  private final String name;
  private final Timer timer;
  private final int usualLimit;
  private final int startsPerTick;
  private final AtomicInteger limit;
  private final WorkerThreads.Share pool;
  private final CountDownLatch terminated = new CountDownLatch(1);
  private final Runnable runTasks = FullHeap.retrying(this::runUntilEmpty);
  private volatile boolean closed;

  /** Creates the default executor for a node's observers and completions. */
  public CallbackExecutor(String node, Timer timer, WorkerThreads threads) {
    this("lease-callbacks-" + node, timer, threads, THREADS, STARTS_PER_TICK);
  }

  CallbackExecutor(
      String name, Timer timer, WorkerThreads threads, int usualLimit, int startsPerTick) {
    this.name = name;
    this.timer = timer;
    this.usualLimit = usualLimit;
    this.startsPerTick = startsPerTick;
    this.limit = new AtomicInteger(usualLimit);
    this.pool = threads.open(name);
  }

  /** Returns a pool for loss handlers, which grows about as fast as threads can be started. */
  public static CallbackExecutor forLosses(String node, Timer timer, WorkerThreads threads) {
    return new CallbackExecutor("lease-losses-" + node, timer, threads, THREADS, THREADS);
  }

  /** Returns a pool for reads of the table, which may block on the disk. */
  public static CallbackExecutor forReads(String node, Timer timer, WorkerThreads threads) {
    return new CallbackExecutor("lease-reads-" + node, timer, threads, THREADS, 0);
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      throw new RejectedExecutionException("the callback executor is closed");
    }
    tasks.add(task);
    wakeOne();
    if (pool.isClosed() && tasks.remove(task)) {
      // The close may have missed this task, and the caller must not run application code.
      throw new RejectedExecutionException("the callback executor is closed");
    }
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
      begun = workers.get() < limit.get() && begin();
    } finally {
      if (!begun) {
        waking.set(false);
      }
    }
    if (!begun) {
      scheduleTick();
    }
  }

  /** Returns whether a worker started. */
  private boolean begin() {
    workers.incrementAndGet();
    boolean begun = false;
    try {
      pool.execute(this::work);
      begun = true;
    } catch (RejectedExecutionException _) {
      // The pool has closed.
    } catch (OutOfMemoryError e) {
      LOG.warn(
          "Cannot start a callback thread; retrying. Check the process's thread and memory limits",
          e);
    } finally {
      if (!begun) {
        workers.decrementAndGet();
      }
    }
    return begun;
  }

  private void scheduleTick() {
    if (!closed && ticking.compareAndSet(false, true)) {
      startsInTick.set(0);
      try {
        Timer.Cancellable _ =
            timer.schedule(
                TICK,
                () -> {
                  ticking.set(false);
                  tick();
                });
      } catch (Error e) {
        ticking.set(false);
        throw e;
      }
    }
  }

  /**
   * If tasks are queued, raises the thread limit as needed and wakes a worker. This also starts a
   * task that arrived just after the last worker found the queue empty.
   */
  private void tick() {
    if (tasks.isEmpty()) {
      return;
    }
    int busy = workers.get();
    int missing = startsPerTick - startsInTick.getAndSet(0);
    if (busy >= limit.get()) {
      limit.set(Math.max(usualLimit, busy + Math.max(0, missing)));
      if (startsPerTick > 0 && warned.compareAndSet(false, true)) {
        LOG.warn(
            "All {} threads of {} are busy; adding more while they block. Move blocking work out of"
                + " handlers, observers and dependent stages",
            busy,
            name);
      }
    }
    wakeOne();
  }

  private void work() {
    waking.set(false); // before polling, so that a later submitter wakes another worker
    try {
      runTasks.run();
    } finally {
      try {
        workerEnded();
      } finally {
        isMine.remove();
      }
    }
  }

  private void runUntilEmpty() {
    isMine.set(true);
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      try {
        if (!tasks.isEmpty()) {
          startsInTick.incrementAndGet();
          wakeOne();
        }
      } finally {
        run(task); // even if the heap is full
      }
    }
  }

  private void workerEnded() {
    int busy = workers.decrementAndGet();
    limit.accumulateAndGet(usualLimit + busy, Math::min);
    if (busy == 0) {
      warned.set(false);
      if (closed) {
        shutDown();
      }
    }
  }

  private void shutDown() {
    pool.close();
    drain();
    terminated.countDown();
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

  /** Rejects new tasks and waits briefly for the accepted ones, unless called from one. */
  @Override
  public void close() {
    closed = true;
    if (!tasks.isEmpty()) {
      if (!pool.context().tryStart(name + "-close", this::tickUntilEmpty)) {
        shutDown();
      }
    } else if (workers.get() == 0) {
      shutDown();
    }
    if (!isMine.get() && !awaitTermination(CLOSE_LIMIT)) {
      LOG.info("Callbacks are still running at shutdown; not waiting for them");
    }
  }

  /**
   * Runs the ticks on the calling thread during the close, because the timer stops with the
   * provider.
   */
  private void tickUntilEmpty() {
    while (!tasks.isEmpty() && !awaitTermination(TICK)) {
      tick();
    }
  }

  private boolean awaitTermination(Duration timeout) {
    try {
      return terminated.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
