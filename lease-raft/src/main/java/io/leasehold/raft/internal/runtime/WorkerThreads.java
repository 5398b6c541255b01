package io.leasehold.raft.internal.runtime;

import io.leasehold.concurrent.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Gives each task a thread immediately, and reuses idle ones among its users. The threads end when
 * they stay idle, or when the last user has closed. Thread-safe.
 */
public final class WorkerThreads {

  /**
   * Starting a thread blocks until that thread has been scheduled. With threads of their own, many
   * clients' losses would stall the timer and the event loops that renew the other clients' leases.
   */
  public static final WorkerThreads OF_REMOTE_CLIENTS = new WorkerThreads();

  private static final long IDLE_SECONDS = 10;

  private final ThreadFactory factory;
  private @Nullable ThreadPoolExecutor pool;
  private int users;

  public WorkerThreads() {
    this(Threads.daemons("lease-worker"));
  }

  WorkerThreads(ThreadFactory factory) {
    this.factory = factory;
  }

  /**
   * Adds a user.
   *
   * @param name the prefix of a thread's name, from the time when it starts one of this user's
   *     tasks
   */
  public synchronized Share open(String name) {
    if (pool == null) {
      pool =
          new ThreadPoolExecutor(
              0,
              Integer.MAX_VALUE,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new SynchronousQueue<>(),
              factory);
    }
    users++;
    return new Share(name + "-", pool);
  }

  private synchronized void release() {
    if (--users == 0 && pool != null) {
      pool.shutdown();
      pool = null;
    }
  }

  /** One user's executor. Closing it rejects new tasks, and lets the running ones finish. */
  public final class Share implements Executor, AutoCloseable {

    private final String prefix;
    private final Executor threads;
    private final AtomicInteger named = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();

    private Share(String prefix, Executor threads) {
      this.prefix = prefix;
      this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
      if (closed.get()) {
        throw new RejectedExecutionException("the executor is closed");
      }
      threads.execute(
          () -> {
            try {
              Thread thread = Thread.currentThread();
              if (!thread.getName().startsWith(prefix)) {
                thread.setName(prefix + named.incrementAndGet());
              }
            } finally {
              task.run(); // even if the heap is full
            }
          });
    }

    boolean isClosed() {
      return closed.get();
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        release();
      }
    }
  }
}
