package io.leasehold.singleton;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the JVM's exit wait for a job's running tick. The shutdown hook exists only from the tick's
 * start until its end or cancellation. Thread-safe.
 */
interface ExitHold {

  /** For ticks that have no thread or no grace, or run on virtual time. */
  ExitHold NONE = () -> Optional.of(() -> {});

  /**
   * Holds the exit until the returned action runs, which is idempotent. If the JVM is already
   * exiting, this stops the job instead and returns empty, because the tick could be cut short.
   */
  Optional<Runnable> begin();

  /**
   * Returns a hold that installs a shutdown hook for each tick.
   *
   * @param stop begins the job's graceful stop, which cancels the tick after the grace
   */
  static ExitHold withHook(String name, Duration grace, Runnable stop) {
    // The cancellation ends the wait. This limit applies only if the job's timer is blocked.
    Duration limit = grace.plusSeconds(1);
    return () -> {
      CompletableFuture<Void> over = new CompletableFuture<>();
      Thread hook =
          Threads.named(
              "singleton-exit-" + name,
              () -> {
                stop.run();
                var _ = Futures.awaitUninterruptibly(over, limit);
                LogQueue.SHARED.flush();
              });
      try {
        Runtime.getRuntime().addShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        stop.run();
        return Optional.empty();
      } catch (SecurityException hooksForbidden) {
        return NONE.begin();
      }
      return Optional.of(() -> {
        over.complete(null);
        remove(hook);
      });
    };
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      // The hook has started, and ends by itself.
    }
  }
}
