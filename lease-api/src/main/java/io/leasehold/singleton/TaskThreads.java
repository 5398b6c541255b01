package io.leasehold.singleton;

import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.singleton.AbortWatch;
import io.leasehold.internal.singleton.AbortWatch.Phase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on a new thread, so that no thread-local passes from one run to another. Optionally,
 * its run interrupts that thread, and aborts its open transactions.
 */
final class TaskThreads implements Candidacy.Work {

  private final SingletonTask task;
  private final ThreadFactory threads;
  private final boolean interruptOnCancel;
  private final AtomicReference<@Nullable Thread> running = new AtomicReference<>();

  TaskThreads(SingletonTask task, ThreadFactory threads, boolean interruptOnCancel) {
    this.task = task;
    this.threads = threads;
    this.interruptOnCancel = interruptOnCancel;
  }

  @Override
  public CompletionStage<?> start(TaskRun run) {
    ThreadBody body = new ThreadBody(run);
    if (interruptOnCancel) {
      run.onInterrupt(body::interrupt);
    }
    Thread thread = threads.newThread(body);
    if (thread == null) {
      throw new IllegalStateException("The thread factory returned null");
    }
    // Start last: if this method throws, the lease is released, so the task must not be running.
    thread.start();
    return body.ended;
  }

  boolean isOnTaskThread() {
    return running.get() == Thread.currentThread();
  }

  private final class ThreadBody implements Runnable {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final TaskRun context;
    private final Runnable report = FullHeap.retrying(this::complete);
    private @Nullable Throwable failure;

    /** Null unless the task is running, so that a late interrupt cannot reach another task. */
    private @Nullable Thread thread;

    private boolean interrupted;

    ThreadBody(TaskRun context) {
      this.context = context;
    }

    synchronized void interrupt() {
      interrupted = true;
      if (thread != null) {
        thread.interrupt();
      }
    }

    private synchronized void setThread(@Nullable Thread current) {
      thread = current;
      context.setTaskThread(current);
      if (interrupted) {
        interrupt();
      }
    }

    @Override
    public void run() {
      Thread current = Thread.currentThread();
      try {
        running.set(current);
        setThread(current);
        AbortWatch.runTask(
            this::phase,
            () -> {
              task.run(context);
              return null;
            });
      } catch (Throwable thrown) { // any throwable means that the task has stopped
        failure = thrown;
      }
      setThread(null);
      report.run();
      running.compareAndSet(current, null);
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
