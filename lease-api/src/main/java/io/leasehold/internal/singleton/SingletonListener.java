package io.leasehold.internal.singleton;

import io.leasehold.internal.concurrent.RunningTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of one singleton, one at a time. The default listener logs them. Methods must
 * not block.
 */
public interface SingletonListener {

  /** Reports that another started singleton has the same provider, name and owner. */
  default void sharesGrant() {}

  /** Reports a failed acquire, which is retried after the retry interval. */
  void acquireFailed(Throwable cause);

  /** Reports that the lease is held. */
  default void granted(long token) {}

  /** Reports that a task without ticks is about to start. */
  default void started(RunningTask task) {}

  /**
   * Reports that the task is about to be cancelled, or that a loss has just cancelled it. For a
   * job, this is reported when the grace begins, and {@link #ended} reports a cancellation even if
   * the tick finishes in time.
   */
  void cancelled(String why);

  /** Reports that the grace has ended, by time or by a loss, before a task without ticks did. */
  default void graceEnded(String why, boolean interrupted) {}

  /** Reports that the task is still running one TTL after its cancellation and its grace. */
  default void stuck(Duration ttl) {}

  /**
   * Reports the end of the task, with its failure if any, before the lease is released. The
   * interrupt of a cancelled task is not a failure.
   */
  void ended(boolean cancelled, @Nullable Throwable cause);

  /** Reports an unconfirmed release, which is retried in the background. */
  void releaseFailed(Throwable cause);
}
