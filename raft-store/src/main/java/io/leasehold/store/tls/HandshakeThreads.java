package io.leasehold.store.tls;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Computes TLS handshakes outside the event loops. Handshakes that have begun run before new ones,
 * so that overload does not leave them all half finished. Thread-safe.
 */
public final class HandshakeThreads {

  /**
   * The number of threads. Leaves at least half of two or more processors to established
   * connections.
   */
  public static final int COUNT = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

  private final Executor pool;
  private final Deque<Runnable> first = new ArrayDeque<>();
  private final Queue<Runnable> later = new ArrayDeque<>();

  /**
   * The pool's tasks that have not started; fewer than the queued steps only for lack of threads.
   */
  private int scheduled;

  public HandshakeThreads(Executor pool) {
    this.pool = pool;
  }

  /** The threads start on demand and end after an idle second, so they need no closing. */
  public static HandshakeThreads named(String name) {
    return new HandshakeThreads(Pools.limited(COUNT, Duration.ofSeconds(1), Threads.daemons(name)));
  }

  /**
   * Queues the first step of a handshake; closing the returned subscription cancels it. The newest
   * step runs first: in a long queue, the oldest would time out halfway, and so would each one
   * after it.
   */
  public Subscription begin(Runnable step) {
    submit(first, step);
    return () -> cancel(step);
  }

  private synchronized void cancel(Runnable step) {
    first.remove(step);
  }

  /** Runs a later step of a handshake. */
  public void proceed(Runnable step) {
    submit(later, step);
  }

  private synchronized void submit(Queue<Runnable> queue, Runnable step) {
    queue.add(step);
    startMissing();
  }

  /** Finds a thread for each queued step. Steps that get none wait for the next call. */
  public synchronized void startMissing() {
    try {
      while (scheduled < first.size() + later.size()) {
        pool.execute(() -> next().ifPresent(Runnable::run));
        scheduled++;
      }
      // A pool keeps its tasks, but starts nothing, if it could not replace its last thread.
      if (pool instanceof ThreadPoolExecutor threads && !threads.getQueue().isEmpty()) {
        threads.prestartCoreThread();
      }
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
    }
  }

  private synchronized Optional<Runnable> next() {
    scheduled--;
    return Optional.ofNullable(later.isEmpty() ? first.pollLast() : later.poll());
  }
}
