package io.leasehold.internal.concurrent;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One start of a singleton, a partition worker or a job group, as {@link RunningWork} sees it.
 * Thread-safe.
 */
public interface RunningRecipe {

  /**
   * The object that the application has built.
   *
   * @param recipe a {@code Singleton}, {@code Partitions} or {@code JobGroup}
   */
  record Handle(Object recipe, Restartable starts) {}

  /** Returns empty for a singleton that is part of another recipe. */
  Optional<Handle> handle();

  /** Returns a stage that completes once the lease is released. Idempotent. */
  CompletionStage<Void> stop(Stop request);

  /** Returns a stage that completes once a stop has ended or abandoned the work of this start. */
  CompletionStage<Void> workEnded();

  /** Returns a stage that completes once {@link Stop#EXIT} has nothing more to do. */
  default CompletionStage<?> readyForExit() {
    return closed();
  }

  /** Returns a stage that completes once this start has ended and released its leases. */
  CompletionStage<Void> closed();

  /** Returns the latest call of the task under the current grant. A worker has none of its own. */
  default Optional<? extends RunningTask> task() {
    return Optional.empty();
  }

  /** Returns whether a stop cannot complete until the calling thread has returned. */
  default boolean isCaller() {
    return false;
  }

  /** Returns whether the work {@linkplain #workEnded counts as ended} but may still run. */
  default boolean isAbandoned() {
    return false;
  }

  /** Returns false on virtual time, which nothing advances during the JVM's exit. */
  boolean isInRealTime();

  /** Returns false if the application stops this recipe in a hook of its own. */
  boolean stopsAtExit();

  /** Returns whether a task or a tick is running. */
  boolean runsTask();

  /** Returns the length of the grace, or zero once the work has ended or has been aborted. */
  default Duration neededGrace() {
    return Duration.ZERO;
  }
}
