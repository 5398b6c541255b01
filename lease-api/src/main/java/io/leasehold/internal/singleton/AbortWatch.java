package io.leasehold.internal.singleton;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/**
 * Tells a transaction whether the task on its thread was aborted after the transaction began. A
 * graceful stop is no abort until its grace ends. The task is a scoped value, because a transaction
 * manager's callbacks have no argument that could carry it.
 */
public final class AbortWatch {

  /** A task only moves forward, so a checkpoint after a timeout is still aborted by a loss. */
  public enum Phase {
    RUNNING,
    OUT_OF_TIME,
    LOST
  }

  /** Has the thread, because structured concurrency passes scoped values to other threads. */
  private record Task(Thread thread, Supplier<Phase> phase) {}

  private static final ScopedValue<Task> TASK = ScopedValue.newInstance();

  private final Supplier<Phase> phase;
  private final Phase atStart;

  private AbortWatch(Supplier<Phase> phase) {
    this.phase = phase;
    this.atStart = phase.get();
  }

  /** Runs a task that {@link #start} finds on this thread. */
  public static void runTask(Supplier<Phase> phase, Callable<?> task) throws Exception {
    var _ = ScopedValue.where(TASK, new Task(Thread.currentThread(), phase)).call(task::call);
  }

  /** Watches this thread's task from now on. Empty on any other thread. */
  public static Optional<AbortWatch> start() {
    return TASK.isBound() && TASK.get().thread().equals(Thread.currentThread())
        ? Optional.of(new AbortWatch(TASK.get().phase()))
        : Optional.empty();
  }

  /** Returns whether this thread runs a task that has been aborted at any time. */
  public static boolean isTaskAborted() {
    return start().filter(watch -> watch.atStart != Phase.RUNNING).isPresent();
  }

  /** Returns the cause and the remedy, if the task has been aborted since the start. */
  public Optional<String> abort() {
    Phase now = phase.get();
    if (now == atStart) {
      return Optional.empty();
    }
    return Optional.of(
        now == Phase.LOST
            ? "its task lost the lease"
            : "its task exceeded its timeout or shutdownGrace; raise that limit, or commit in"
                + " smaller steps");
  }

  /**
   * Rejects a commit after an abort. Spring rolls back after this exception, which it would not do
   * after a {@code TransactionException}.
   *
   * @throws CancellationException if the task has been aborted since the start
   */
  public void requireNoAbort() {
    Optional<String> abort = abort();
    if (abort.isPresent()) {
      throw new CancellationException("The transaction is rolled back, because " + abort.get());
    }
  }
}
