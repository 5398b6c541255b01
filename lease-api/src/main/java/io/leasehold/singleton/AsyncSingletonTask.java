package io.leasehold.singleton;

import java.util.concurrent.CompletionStage;

/** A {@link Singleton} task that needs no dedicated thread. */
@FunctionalInterface
public interface AsyncSingletonTask {

  /**
   * Starts the task without blocking. The task must stop promptly when {@linkplain
   * SingletonContext#onCancel cancelled}, but only after its pending writes have ended, so give
   * those a timeout.
   *
   * @return completes, normally or exceptionally, when the task has fully stopped; this has the
   *     same effect as the end of {@link SingletonTask#run}
   * @throws Exception if the task could not start and left nothing running
   */
  CompletionStage<?> start(SingletonContext context) throws Exception;
}
