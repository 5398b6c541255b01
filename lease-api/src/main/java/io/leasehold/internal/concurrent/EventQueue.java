package io.leasehold.internal.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Runs event handlers sequentially on a strand, and then their user callbacks outside it, where
 * they may block. Thread-safe.
 */
public final class EventQueue {

  private final Strand strand = new Strand();
  private volatile @Nullable Thread current;

  /** Created on demand, because a job defers nothing until it stops. */
  private volatile @Nullable Queue<Runnable> afterwards;

  /** Runs a handler after all earlier ones. */
  public void execute(Runnable task) {
    boolean nested = isCaller();
    strand.execute(() -> {
      current = Thread.currentThread();
      try {
        task.run();
      } finally {
        current = null;
      }
    });
    Queue<Runnable> deferred = afterwards;
    if (!nested && deferred != null) {
      for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
        next.run();
      }
    }
  }

  /** Returns whether the caller is inside a handler, and so must not wait for another. */
  public boolean isCaller() {
    return current == Thread.currentThread();
  }

  /** Queues a user callback to run outside the strand. */
  public synchronized void defer(Runnable callback) {
    if (afterwards == null) {
      afterwards = new ConcurrentLinkedQueue<>();
    }
    afterwards.add(callback);
  }
}
