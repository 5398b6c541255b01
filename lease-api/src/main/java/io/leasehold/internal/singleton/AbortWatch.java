package io.leasehold.internal.singleton;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a transaction whether the task on its thread was aborted after the transaction began. A
 * graceful stop is no abort until its grace ends. The task is a thread-local, because a transaction
 * manager's callbacks have no argument that could carry it.
 */
public final class AbortWatch {

  /** A task only moves forward, so a checkpoint after a timeout is still aborted by a loss. */
  public enum Phase {
    RUNNING,
    OUT_OF_TIME,
    LOST
  }

  /** Not a scoped value, because {@code .ci/windows-check} has only Java 24. */
  private static final ThreadLocal<@Nullable Supplier<Phase>> TASK = new ThreadLocal<>();

  private final Supplier<Phase> phase;
  private final Phase atStart;

  private AbortWatch(Supplier<Phase> phase) {
    this.phase = phase;
    this.atStart = phase.get();
  }

  /** Runs a task that {@link #start} finds on this thread. */
  public static void runTask(Supplier<Phase> phase, Callable<?> task) throws Exception {
    Supplier<Phase> outer = TASK.get();
    TASK.set(phase);
    try {
      var _ = task.call();
    } finally {
      TASK.set(outer);
    }
  }

  /** Watches this thread's task from now on. Empty on any other thread. */
  public static Optional<AbortWatch> start() {
    return Optional.ofNullable(TASK.get()).map(AbortWatch::new);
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
