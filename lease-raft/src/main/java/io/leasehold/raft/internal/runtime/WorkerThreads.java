package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.StackRoom;
import io.leasehold.internal.concurrent.ThreadContext;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives each task a thread immediately, and reuses idle ones among its users. The threads end when
 * they stay idle, or when the last user has closed. Thread-safe.
 *
 * <p>Only users with the same context class loader share threads. The threads have the {@link
 * ThreadContext} of the first such user.
 */
public final class WorkerThreads {

  /**
   * Starting a thread blocks until that thread has been scheduled. With threads of their own, many
   * clients' losses would stall the timer and the event loops that renew the other clients' leases.
   */
  public static final WorkerThreads OF_REMOTE_CLIENTS = new WorkerThreads();

  private static final Duration IDLE = Duration.ofSeconds(10);

  private final Function<ThreadContext, ThreadFactory> factories;
  private final IdentityHashMap<@Nullable ClassLoader, Pool> pools = new IdentityHashMap<>();

  public WorkerThreads() {
    this.factories = context -> context.daemons("lease-worker");
  }

  WorkerThreads(ThreadFactory factory) {
    this.factories = _ -> factory;
  }

  /**
   * Adds a user.
   *
   * @param name the prefix of a thread's name, from the time when it starts one of this user's
   *     tasks
   */
  public synchronized Share open(String name) {
    Pool pool =
        pools.computeIfAbsent(Thread.currentThread().getContextClassLoader(), _ -> new Pool());
    pool.users++;
    return new Share(name + "-", pool);
  }

  private synchronized void release(Pool pool) {
    if (--pool.users == 0) {
      pools.values().remove(pool);
      pool.threads.shutdown();
    }
  }

  /** The threads of one class loader. */
  private final class Pool {

    final ThreadContext context = ThreadContext.capture();
    final ThreadPoolExecutor threads = Pools.cached(IDLE, factories.apply(context));
    int users;
  }

  /** One user's executor. Closing it rejects new tasks, and lets the running ones finish. */
  public final class Share implements Executor, AutoCloseable {

    private final String prefix;
    private final Pool pool;
    private final AtomicInteger named = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();

    private Share(String prefix, Pool pool) {
      this.prefix = prefix;
      this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
      if (closed.get()) {
        throw new RejectedExecutionException("the executor is closed");
      }
      StackRoom.requireForExecutor();
      pool.threads.execute(() -> {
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

    ThreadContext context() {
      return pool.context;
    }

    boolean isClosed() {
      return closed.get();
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        release(pool);
      }
    }
  }
}
