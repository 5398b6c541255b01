package io.leasehold.time;

import java.time.Duration;

/** Runs tasks later, one at a time. */
public interface Timer {

  /**
   * Runs a task once, after at least the given delay.
   *
   * @return a handle for cancelling the task
   */
  Cancellable schedule(Duration delay, Runnable task);

  /** A handle for a scheduled task. */
  @FunctionalInterface
  interface Cancellable {

    /** Cancels the task unless it has started. Idempotent. */
    void cancel();
  }
}
