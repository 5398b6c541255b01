package io.leasehold.concurrent;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, in order, on the submitting threads and without holding a lock. Each
 * task sees the effects of earlier ones, so state confined to a strand needs no lock. A task's
 * exception is reported and does not stop later tasks. Thread-safe.
 *
 * <p>A thread that finds the strand idle runs tasks until the queue is empty, including those that
 * other threads add, unless a {@linkplain #Strand(Consumer, int, Executor) limit} is set. A strand
 * with a limit also leaves the tasks of {@linkplain VirtualThreads virtual threads} to its
 * executor.
 *
 * @hidden
 */
@Internal
public final class Strand implements Executor {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Strand.class);

  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

  /** The calls that the current drain has yet to cover; 0 if the strand is idle. */
  private final AtomicLong waiting = new AtomicLong();

  private final Consumer<Throwable> failures;
  private final int tasksPerDrain;
  private final @Nullable Executor overflow;
  private final BooleanSupplier onVirtualThread;

  /** Whether the executor is about to run the tasks of virtual threads. */
  private final AtomicBoolean requested = new AtomicBoolean();

  /** Creates a strand for user handlers, whose exceptions are logged. */
  public Strand() {
    this(failure -> LOGGER.log(System.Logger.Level.WARNING, "a handler failed", failure));
  }

  /**
   * Creates a strand with no drain limit.
   *
   * @param failures receives each task's exception, on the thread that ran the task
   */
  public Strand(Consumer<Throwable> failures) {
    this.failures = requireNonNull(failures, "failures");
    this.tasksPerDrain = Integer.MAX_VALUE;
    this.overflow = null;
    this.onVirtualThread = () -> false;
  }

  /**
   * Creates a strand that limits how many tasks it runs on a caller's thread, such as an event
   * loop.
   *
   * @param failures receives each task's exception, on the thread that ran the task
   * @param tasksPerDrain the maximum number of tasks per call; at least 1
   * @param overflow continues with the remaining tasks asynchronously. If it throws, the current
   *     thread continues instead. It must run every task that it accepts, even during shutdown, or
   *     the strand stalls permanently
   */
  public Strand(Consumer<Throwable> failures, int tasksPerDrain, Executor overflow) {
    this(failures, tasksPerDrain, overflow, VirtualThreads::isCurrent);
  }

  Strand(
      Consumer<Throwable> failures,
      int tasksPerDrain,
      Executor overflow,
      BooleanSupplier onVirtualThread) {
    if (tasksPerDrain < 1) {
      throw new IllegalArgumentException("tasksPerDrain must be at least 1: " + tasksPerDrain);
    }
    this.failures = requireNonNull(failures, "failures");
    this.tasksPerDrain = tasksPerDrain;
    this.overflow = requireNonNull(overflow, "overflow");
    this.onVirtualThread = onVirtualThread;
  }

  /** Runs a task after all earlier ones, on this thread or the one that is draining the queue. */
  @Override
  public void execute(Runnable task) {
    add(task);
    runOne();
  }

  /** Adds a task; {@link #runOne()} has to be called once for it. */
  public void add(Runnable task) {
    queue.add(requireNonNull(task, "task"));
  }

  /** Runs the queued tasks, or leaves them to the thread that is running one. */
  public void runOne() {
    if (overflow != null && onVirtualThread.getAsBoolean()) {
      requestDrain(overflow);
    } else {
      drainUnlessBusy();
    }
  }

  /**
   * Does not claim the strand, because the executor may park this thread. A platform thread that
   * arrives meanwhile runs all queued tasks.
   */
  private void requestDrain(Executor executor) {
    boolean busy = waiting.getAndUpdate(calls -> calls == 0 ? 0 : calls + 1) > 0;
    if (!busy && requested.compareAndSet(false, true)) {
      try {
        executor.execute(this::drainAsRequested);
      } catch (Throwable rejectedOrOutOfMemory) {
        drainAsRequested();
      }
    }
  }

  private void drainAsRequested() {
    requested.set(false);
    drainUnlessBusy();
  }

  private void drainUnlessBusy() {
    if (waiting.getAndIncrement() == 0) {
      drain();
    }
  }

  private void drain() {
    int left = tasksPerDrain;
    long calls;
    do {
      calls = waiting.get();
      for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
        run(next);
        left = Math.max(0, left - 1);
        if (left == 0 && overflow != null && !queue.isEmpty()) {
          if (continueOn(overflow)) {
            return;
          }
          left = tasksPerDrain;
        }
      }
    } while (waiting.addAndGet(-calls) != 0);
  }

  /** Returns whether the executor has taken over the drain. */
  private boolean continueOn(Executor executor) {
    Continuation continuation = null;
    try {
      continuation = new Continuation();
      executor.execute(continuation);
      return true;
    } catch (Throwable rejectedOrOutOfMemory) {
      // A pool that cannot start a thread may throw after it has queued the task.
      return continuation != null && !continuation.claim();
    }
  }

  /** The rest of a drain, which only one thread may claim. */
  private final class Continuation implements Runnable {
    private boolean claimed;

    synchronized boolean claim() {
      boolean first = !claimed;
      claimed = true;
      return first;
    }

    @Override
    public void run() {
      if (claim()) {
        drain();
      }
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) { // Tasks in other JVM languages can throw checked exceptions.
      report(failure);
    }
  }

  private void report(Throwable failure) {
    try {
      failures.accept(failure);
    } catch (Throwable ignored) {
      // Reporting this could fail as well, and anything thrown here would block the strand forever.
    }
  }
}
