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
  private final Queue<Runnable> afterwards = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Thread current;

  /** Runs a handler after all earlier ones. */
  public void execute(Runnable task) {
    boolean nested = current == Thread.currentThread();
    strand.execute(() -> {
      current = Thread.currentThread();
      try {
        task.run();
      } finally {
        current = null;
      }
    });
    if (!nested) {
      for (Runnable next = afterwards.poll(); next != null; next = afterwards.poll()) {
        next.run();
      }
    }
  }

  /** Queues a user callback to run outside the strand. */
  public void defer(Runnable callback) {
    afterwards.add(callback);
  }
}
