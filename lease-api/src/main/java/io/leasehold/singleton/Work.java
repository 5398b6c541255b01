package io.leasehold.singleton;

import org.jspecify.annotations.Nullable;

/**
 * What runs under one {@link Tenure}: the application's task, or a job's loop. Confined to its
 * owner's event queue, except for {@link #isCancelled}.
 */
interface Work {

  /**
   * How the work has ended.
   *
   * @param failure null also for an interrupt that only acknowledges a cancellation
   * @param moves whether to queue for the lease again immediately
   */
  record End(@Nullable Throwable failure, boolean moves) {}

  void start();

  /** Begins a grace, without an interrupt. */
  void finish();

  /** Ends the work immediately. Idempotent. */
  void abort(String reason);

  /** Acts on what has happened on other threads, and returns the end once there is one. */
  @Nullable End poll();

  /** Call once the end has been reported, because this runs application code. */
  default void close() {}

  boolean isCancelled();
}
