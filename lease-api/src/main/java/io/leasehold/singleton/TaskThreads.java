package io.leasehold.singleton;

import io.leasehold.internal.concurrent.FullHeap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Runs a task on a dedicated thread, and optionally lets its run interrupt that thread. */
final class TaskThreads implements SingletonStateMachine.Work {

  private final SingletonTask task;
  private final ThreadFactory threads;
  private final boolean interruptOnCancel;
  private volatile @Nullable Thread running;

  TaskThreads(SingletonTask task, ThreadFactory threads, boolean interruptOnCancel) {
    this.task = task;
    this.threads = threads;
    this.interruptOnCancel = interruptOnCancel;
  }

  @Override
  public CompletionStage<?> start(TaskRun run) {
    ThreadBody body = new ThreadBody(run);
    Thread thread = threads.newThread(body);
    if (thread == null) {
      throw new IllegalStateException("The thread factory returned null");
    }
    if (interruptOnCancel) {
      run.onInterrupt(thread::interrupt);
    }
    // Start last: if this method throws, the lease is released, so the task must not be running.
    thread.start();
    return body.ended;
  }

  boolean isOnTaskThread() {
    return running == Thread.currentThread();
  }

  private final class ThreadBody implements Runnable {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final SingletonContext context;
    private final Runnable report = FullHeap.retrying(this::complete);
    private @Nullable Throwable failure;

    ThreadBody(SingletonContext context) {
      this.context = context;
    }

    @Override
    public void run() {
      try {
        running = Thread.currentThread();
        task.run(context);
      } catch (Throwable thrown) { // any throwable means that the task has stopped
        failure = thrown;
      }
      report.run();
    }

    private void complete() {
      if (failure == null) {
        ended.complete(null);
      } else {
        ended.completeExceptionally(failure);
      }
    }
  }
}
