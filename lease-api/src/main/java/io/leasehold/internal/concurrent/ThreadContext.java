package io.leasehold.internal.concurrent;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the threads that run application code. They have the context class loader and the
 * inheritable thread-locals that were {@linkplain #capture captured}, whichever thread requests
 * them. Thread-safe.
 *
 * <p>The JDK copies inheritable values only from the thread that constructs a new one. So this
 * class keeps a few spare threads, which are constructed but not started. Each one replenishes the
 * spares when it starts, before its task can change a value. Unstarted threads are ordinary
 * garbage, so there is nothing to close.
 */
public final class ThreadContext {

  private static final String NAME = "lease-spares";
  private static final int SPARES = 16;

  /** Limits the wait for a refill, which a full heap or a thread-local's childValue can stall. */
  private static final Duration REFILL_LIMIT = Duration.ofSeconds(1);

  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final Queue<Spare> spares = new ConcurrentLinkedQueue<>();
  private volatile Refill refill = new Refill();

  private ThreadContext() {
    spares.add(new Spare());
  }

  /** Returns the calling thread's current context. Starts no thread. */
  public static ThreadContext capture() {
    return new ThreadContext();
  }

  /**
   * Returns an unstarted daemon thread. If a burst has used up the spares, this method starts a
   * thread to construct more, so it can fail with a {@linkplain Threads#isShortage shortage}.
   */
  public Thread daemon(String name, Runnable task) {
    Spare spare = takeSpare();
    // If the refill failed, missing values are better than the caller's, or than no thread.
    Thread thread = spare == null ? new Thread(null, task, name, 0, false) : spare.assign(task);
    thread.setName(name);
    thread.setDaemon(true);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /** Like {@link #daemon}, but the thread is a daemon only if the calling thread is one. */
  public Thread named(String name, Runnable task) {
    Thread thread = daemon(name, task);
    thread.setDaemon(Thread.currentThread().isDaemon());
    return thread;
  }

  /** Returns a factory of daemon threads that all have the same name. */
  public ThreadFactory daemons(String name) {
    return task -> daemon(name, task);
  }

  /** Starts a daemon thread, or returns false if the process is at its limit of threads. */
  public boolean tryStart(String name, Runnable task) {
    try {
      daemon(name, task).start();
      return true;
    } catch (OutOfMemoryError e) {
      if (Threads.isShortage(e)) {
        return false;
      }
      throw e;
    }
  }

  private @Nullable Spare takeSpare() {
    while (true) {
      Refill next = refill;
      Spare spare = spares.poll();
      if (spare != null || !next.startAndAwait()) {
        return spare;
      }
    }
  }

  /** Must run on a thread of this context that has not yet run a task. */
  private void replenish() {
    for (int count = spares.size(); count < SPARES; count++) {
      spares.add(new Spare());
    }
  }

  /** An unstarted thread that gets its task later. */
  private final class Spare implements Runnable {

    private final Thread thread = Threads.daemon(NAME, this);
    private Runnable task = () -> {};

    Thread assign(Runnable assigned) {
      task = assigned;
      return thread;
    }

    @Override
    public void run() {
      try {
        replenish();
      } catch (RuntimeException | Error ignored) {
        // The task must run even if the heap is full. The next thread or refill tries again.
      }
      task.run();
    }
  }

  /** An unstarted thread that is never handed out, so that the context outlasts the spares. */
  private final class Refill implements Runnable {

    private final Thread thread = Threads.daemon(NAME, FullHeap.retrying(this));

    /** Not a CompletableFuture, whose wait can run other tasks of the caller's fork-join pool. */
    private final FutureTask<Boolean> ended = new FutureTask<>(() -> true);

    /** Returns whether the spares were replenished. */
    boolean startAndAwait() {
      try {
        thread.start();
      } catch (IllegalThreadStateException ignored) {
        // Another caller has started it.
      }
      if (!Futures.awaitUninterruptibly(ended, REFILL_LIMIT)) {
        ended.run(); // so that later callers do not wait too
      }
      return refill != this;
    }

    @Override
    public void run() {
      try {
        replenish();
        refill = new Refill();
      } finally {
        ended.run();
      }
    }
  }
}
