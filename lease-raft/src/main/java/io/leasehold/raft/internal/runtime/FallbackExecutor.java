package io.leasehold.raft.internal.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The executor a user brought, for handlers and completions. What it refuses, full or shut down,
 * runs once all the same, on another executor: a loss that is not told, or a call that never
 * completes, would be worse than a thread that the user did not choose. Safe for many threads.
 */
public final class FallbackExecutor implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(FallbackExecutor.class);

  private final Executor primary;
  private final Executor fallback;
  private final AtomicBoolean refusing = new AtomicBoolean();

  /**
   * @param fallback runs what the user's executor refuses
   */
  public FallbackExecutor(Executor primary, Executor fallback) {
    this.primary = primary;
    this.fallback = fallback;
  }

  @Override
  public void execute(Runnable task) {
    Once once = new Once(task);
    try {
      primary.execute(once);
      refusing.set(false);
    } catch (RuntimeException | Error e) {
      logRejection(e);
      fallback.execute(once);
    }
  }

  private void logRejection(Throwable refusal) {
    if (refusing.compareAndSet(false, true)) {
      LOG.warn(
          "The callback executor refuses tasks, which run on threads of the node's own until it"
              + " takes them again: give it room for a task of each call and handler",
          refusal);
    }
  }

  /** Some executors take a task and then throw: it must not run twice. */
  private static final class Once implements Runnable {
    private final Runnable task;
    private final AtomicBoolean begun = new AtomicBoolean();

    Once(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (begun.compareAndSet(false, true)) {
        CallbackExecutor.run(task);
      }
    }
  }
}
