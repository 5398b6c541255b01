package io.leasehold.raft.internal.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks on the application's executor, or on a fallback if that rejects them. An unreported
 * loss or a call that never completes would be worse than an unexpected thread. Thread-safe.
 */
public final class FallbackExecutor implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(FallbackExecutor.class);

  private final Executor primary;
  private final Executor fallback;
  private final AtomicBoolean refusing = new AtomicBoolean();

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
          "The callback executor is rejecting tasks; running them on the node's own threads."
              + " Size it for one task per pending call and handler",
          refusal);
    }
  }

  /** Prevents a second run if an executor accepts a task and then throws. */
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
