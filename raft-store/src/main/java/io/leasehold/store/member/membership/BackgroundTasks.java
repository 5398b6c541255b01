package io.leasehold.store.member.membership;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs each task on a new thread. While the process has no thread to spare, the timer retries.
 * Thread-safe.
 */
record BackgroundTasks(String threadName, Timer timer) implements Executor {

  private static final Duration RETRY = Duration.ofMillis(500);

  @Override
  public void execute(Runnable task) {
    start(Threads.named(threadName, task));
  }

  private void start(Thread thread) {
    if (!Threads.tryStart(thread)) {
      var _ = timer.schedule(RETRY, () -> start(thread));
    }
  }
}
