package io.leasehold.singleton;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.internal.singleton.AbortWatch.Phase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on a dedicated thread. Optionally, its run interrupts that thread, and aborts its
 * open transactions.
 */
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
    private final TaskRun context;
    private final Runnable report = FullHeap.retrying(this::complete);
    private @Nullable Throwable failure;

    ThreadBody(TaskRun context) {
      this.context = context;
    }

    @Override
    public void run() {
      try {
        running = Thread.currentThread();
        AbortWatch.runTask(
            this::phase,
            () -> {
              task.run(context);
              return null;
            });
      } catch (Throwable thrown) { // any throwable means that the task has stopped
        failure = thrown;
      }
      report.run();
    }

    private Phase phase() {
      if (!interruptOnCancel) {
        // The step must finish. A rollback would lose the record of a call that has taken effect.
        return Phase.RUNNING;
      }
      // The task can notice a loss, and return early, before the loss is reported.
      if (context.lossReason() != null || !context.isHeld()) {
        return Phase.LOST;
      }
      return context.isAborted() ? Phase.OUT_OF_TIME : Phase.RUNNING;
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
