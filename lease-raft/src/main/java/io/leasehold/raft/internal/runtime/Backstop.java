package io.leasehold.raft.internal.runtime;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The threads that work while a client's strand, its timer or the application's executor is
 * blocked.
 *
 * @param timer shared by all providers; its tasks enter no strand, store, meter or application code
 * @param threads the provider's own threads for loss handlers
 */
public record Backstop(Timer timer, Executor threads) {

  /**
   * Runs a task on the provider's threads after a delay, unless the provider has closed. The task
   * may block. It must be idempotent, because it is repeated if it runs out of memory.
   */
  public Timer.Cancellable after(Duration delay, Runnable task) {
    Runnable repeated = FullHeap.retrying(task);
    return timer.schedule(
        delay,
        () -> {
          try {
            threads.execute(repeated);
          } catch (RejectedExecutionException closed) {
            // The close has reported all losses.
          }
        });
  }
}
