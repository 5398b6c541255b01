package io.leasehold.holder;

import io.leasehold.Internal;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Queues user callbacks under a lock, to be dispatched after unlocking. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class Callbacks {

  private final Executor executor;
  private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();

  /** Creates a queue that dispatches to the given executor. */
  public Callbacks(Executor executor) {
    this.executor = executor;
  }

  /** Queues a callback for the next {@link #start()}. */
  public void add(Runnable callback) {
    due.add(callback);
  }

  /**
   * Dispatches the queued callbacks. Reentrant: with a direct executor, completions caused by a
   * callback's own calls run before those calls return, so the callback can wait for them.
   */
  public void start() {
    for (Runnable next = due.poll(); next != null; next = due.poll()) {
      executor.execute(next);
    }
  }
}
