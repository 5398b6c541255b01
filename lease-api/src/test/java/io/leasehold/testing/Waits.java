package io.leasehold.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.awaitility.core.ThrowingRunnable;

/** Waits in real time, for at most {@link #LIMIT}. Use Awaitility directly for other options. */
public final class Waits {

  public static final Duration LIMIT = Duration.ofSeconds(30);

  private Waits() {}

  public static void awaitUntil(Callable<Boolean> condition) {
    await().atMost(LIMIT).until(condition);
  }

  public static void awaitUntil(String fact, Callable<Boolean> condition) {
    await(fact).atMost(LIMIT).until(condition);
  }

  public static void awaitAsserted(ThrowingRunnable assertion) {
    await().atMost(LIMIT).untilAsserted(assertion);
  }

  public static <T> T awaitPresent(Callable<Optional<T>> value) {
    return await().atMost(LIMIT).until(value, Optional::isPresent).orElseThrow();
  }

  /** Asserts that a stage fails within a limit, and returns the cause. */
  public static Throwable awaitFailure(CompletionStage<?> stage, Duration limit) {
    CompletableFuture<?> future = stage.toCompletableFuture();
    assertThat(future).failsWithin(limit).withThrowableOfType(ExecutionException.class);
    return future.exceptionNow();
  }
}
