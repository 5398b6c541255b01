package io.leasehold.harness.drill;

import io.leasehold.harness.process.Patience;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats requests and observations, which may fail while a cluster changes. Thread-safe. */
final class Retry {

  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(40);

  private final Runnable invariant;

  /**
   * @param invariant runs before each attempt, and ends the wait by throwing
   */
  Retry(Runnable invariant) {
    this.invariant = invariant;
  }

  /** Returns the result of the first attempt that does not throw. */
  <T> T get(String expectation, Supplier<T> attempt) {
    long start = System.nanoTime();
    while (true) {
      invariant.run();
      try {
        return attempt.get();
      } catch (CheckFailedException e) {
        throw e;
      } catch (RuntimeException e) {
        if (System.nanoTime() - start > LIMIT.toNanos()) {
          throw new CheckFailedException(
              "expected within %s s that %s: %s"
                  .formatted(LIMIT.toSeconds(), expectation, e.getMessage()));
        }
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  void until(String expectation, Runnable attempt) {
    boolean _ =
        get(
            expectation,
            () -> {
              attempt.run();
              return true;
            });
  }

  /** Fails the current attempt unless the condition holds. */
  static void expect(boolean condition, Object observed) {
    if (!condition) {
      throw new IllegalStateException("found " + observed);
    }
  }

  /** Waits for a condition that need not occur, and returns whether it did. */
  static boolean occurs(Duration limit, BooleanSupplier condition) {
    return Patience.occurs(limit, PAUSE, condition);
  }

  /** Waits for a response, and throws its failure unwrapped. */
  static <T extends @Nullable Object> T await(CompletionStage<T> response) {
    try {
      return response.toCompletableFuture().get(RESPONSE_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw new IllegalStateException("no response in " + RESPONSE_LIMIT.toSeconds() + " s", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CheckFailedException("the drill was interrupted");
    }
  }
}
