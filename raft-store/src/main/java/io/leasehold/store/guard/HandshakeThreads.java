package io.leasehold.store.guard;

import io.leasehold.concurrent.Threads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Computes TLS handshakes outside the event loops. Handshakes that have begun run before new ones,
 * so that overload does not leave them all half finished. Thread-safe.
 */
public final class HandshakeThreads {

  /** Leaves at least half of two or more processors to established connections. */
  static final int COUNT = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

  private final Executor pool;
  private final Queue<Runnable> first = new ArrayDeque<>();
  private final Queue<Runnable> later = new ArrayDeque<>();

  HandshakeThreads(Executor pool) {
    this.pool = pool;
  }

  /** The threads start on demand and end after an idle second, so they need no closing. */
  public static HandshakeThreads named(String name) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            COUNT, COUNT, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.daemons(name));
    pool.allowCoreThreadTimeOut(true);
    return new HandshakeThreads(pool);
  }

  /** Runs the first step of a handshake. */
  public void begin(Runnable step) {
    submit(first, step);
  }

  /** Runs a later step of a handshake. */
  public void proceed(Runnable step) {
    submit(later, step);
  }

  private void submit(Queue<Runnable> queue, Runnable step) {
    synchronized (this) {
      queue.add(step);
    }
    pool.execute(() -> next().run());
  }

  private synchronized Runnable next() {
    return later.isEmpty() ? first.remove() : later.remove();
  }
}
