package io.leasehold.internal.concurrent;

/**
 * Tests the caller's free stack before it changes state that other threads share.
 *
 * <p>A {@link StackOverflowError} can interrupt any call. Within {@code ReentrantLock.lock} the JVM
 * throws it after the lock was taken (JEP 270), so an application's runaway recursion could lock a
 * timer or a thread pool permanently. The sizes are minimums; interpreted code needs about twice as
 * much to pass.
 *
 * <p>There are two checks: 3 KB for a call to an executor, and 16 KB for running a strand's tasks.
 * They cost a saturated client about a tenth of its rate, but the smaller cannot replace the
 * larger. For example, a caller with 4 KB left would enter an idle strand, and run a task that
 * schedules a timeout. The timer's own check would then throw within that task, which stops the
 * whole client.
 */
public final class StackRoom {

  private static final int BYTES_PER_CALL = 8 * Long.BYTES;
  private static final int EXECUTOR_CALLS = 3 * 1024 / BYTES_PER_CALL;
  private static final int TASK_CALLS = 16 * 1024 / BYTES_PER_CALL;

  /** Volatile, so that the compiler must keep each value that it read on the stack. */
  @SuppressWarnings("UnusedVariable") // only the reads matter
  private static volatile long filler;

  private StackRoom() {}

  /**
   * Checks that there is room for a call to one of the JDK's executors.
   *
   * @throws StackOverflowError if there is none
   */
  public static void requireForExecutor() {
    long unused = descend(EXECUTOR_CALLS);
  }

  /** Returns whether there is room for the tasks of a lease client. */
  static boolean sufficesForTasks() {
    try {
      long unused = descend(TASK_CALLS);
      return true;
    } catch (StackOverflowError full) {
      return false;
    }
  }

  private static long descend(int calls) {
    return calls == 0
        ? 0
        : filler
            ^ (filler
                + (filler
                    ^ (filler + (filler ^ (filler + (filler ^ (filler + descend(calls - 1))))))));
  }
}
