package io.leasehold.internal.concurrent;

/** One call of the application's task, as the recipes and their stops see it. Thread-safe. */
public interface RunningTask {

  long fencingToken();

  boolean checkAlive();

  boolean isHeld();

  boolean isCancelled();

  /**
   * Returns whether the caller is inside the task. Its thread is then no longer interrupted,
   * because that would disrupt the shutdown that it performs.
   */
  boolean exemptCaller();

  /**
   * Returns whether the task, or after its end a cancellation action, is in {@code System.exit}.
   */
  boolean isInExit();
}
