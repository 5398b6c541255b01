package io.leasehold.time;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A manually advanced clock and timer for tests. Tasks run one at a time on the advancing thread,
 * ordered by due time and then by scheduling order. A task sees its due time as the current time,
 * and may schedule tasks or advance time. Thread-safe; concurrent advances are serialized.
 */
public final class VirtualTime implements Ticker, Timer {

  private final Object lock = new Object();
  private final Object advancing = new Object();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
  private volatile long nowNanos;
  private long scheduled;

  /** Returns the total time advanced in nanoseconds, starting at 0. Lock-free. */
  @Override
  public long nanos() {
    return nowNanos;
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable work) {
    synchronized (lock) {
      Task task =
          new Task(Math.addExact(nowNanos, Math.max(0, delay.toNanos())), scheduled++, work);
      tasks.add(task);
      return () -> {
        synchronized (lock) {
          tasks.remove(task);
        }
      };
    }
  }

  /**
   * Advances time, running each task at its due time. If a task throws, the exception propagates
   * and time stays at that task's due time; the next call continues with the remaining tasks.
   */
  public void advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("time only moves forward: " + duration);
    }
    synchronized (advancing) {
      long endNanos = nanos() + duration.toNanos();
      for (Runnable work = nextDue(endNanos); work != null; work = nextDue(endNanos)) {
        work.run();
      }
    }
  }

  /** Runs the due tasks without advancing time. */
  public void runDue() {
    advance(Duration.ZERO);
  }

  private @Nullable Runnable nextDue(long endNanos) {
    synchronized (lock) {
      Task task = tasks.peek();
      if (task == null || task.dueNanos() > endNanos) {
        // Never move time backwards: a task may itself have advanced it past endNanos.
        nowNanos = Math.max(nowNanos, endNanos);
        return null;
      }
      tasks.remove();
      nowNanos = Math.max(nowNanos, task.dueNanos());
      return task.work();
    }
  }

  private record Task(long dueNanos, long number, Runnable work) {

    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }
}
