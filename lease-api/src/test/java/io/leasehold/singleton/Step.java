package io.leasehold.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One run of a blocking task, which stays in its step until the test ends it. Its thread records
 * interrupts, so a test sees them without waiting.
 */
public final class Step implements SingletonTask, ThreadFactory, AutoCloseable {

  private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final AtomicInteger cancellations = new AtomicInteger();
  private volatile boolean interrupted;
  private volatile Thread thread;

  @Override
  public Thread newThread(Runnable body) {
    Thread created =
        new Thread(body, "step") {
          @Override
          public void interrupt() {
            interrupted = true;
            super.interrupt();
          }
        };
    created.setDaemon(true);
    thread = created;
    return created;
  }

  @Override
  public void run(SingletonContext context) {
    context.onCancel(cancellations::incrementAndGet);
    started.complete(context);
    end.join();
  }

  /** Waits until the task runs, and returns its context. */
  public SingletonContext awaitStart() {
    assertThat(started).succeedsWithin(Duration.ofMinutes(1));
    return started.join();
  }

  public boolean wasInterrupted() {
    return interrupted;
  }

  public int cancellations() {
    return cancellations.get();
  }

  /** Lets the task return, and waits until its thread has reported that. */
  public void finish() throws InterruptedException {
    Thread running = thread;
    close();
    running.join();
  }

  @Override
  public void close() {
    end.complete(null);
  }
}
