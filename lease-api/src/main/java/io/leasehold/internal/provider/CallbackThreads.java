package io.leasehold.internal.provider;

import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.ThreadContext;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** An unbounded pool of daemon threads for user callbacks, which may block. Thread-safe. */
public final class CallbackThreads implements Executor, AutoCloseable {

  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(1);
  private static final String NAME = "lease-callbacks";

  private static final ThreadLocal<Boolean> IN_CALLBACK = new ThreadLocal<>();

  private final ThreadContext context = ThreadContext.capture();
  private final ThreadPoolExecutor pool = Pools.cached(IDLE, this::newThread);

  private Thread newThread(Runnable work) {
    return context.daemon(
        NAME,
        () -> {
          try {
            IN_CALLBACK.set(true);
          } finally {
            work.run(); // even if the heap is full
          }
        });
  }

  @Override
  public void execute(Runnable callback) {
    try {
      pool.execute(callback);
    } catch (RejectedExecutionException closed) {
      // Use a new thread, since the stages of calls made after close must still complete.
      newThread(callback).start();
    }
  }

  /** Waits up to one second for running callbacks, unless called from a callback. */
  @Override
  public void close() {
    pool.shutdown();
    if (IN_CALLBACK.get() != null) {
      return;
    }
    try {
      boolean unusedEnded = pool.awaitTermination(CLOSE_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
