package io.leasehold.bench.features;

import io.leasehold.harness.process.Patience;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The timed work of one sample. Its memory use is greatest between the two steps. */
record Trial(Step begin, Step end) {

  /** The longest wait within a trial. */
  static final Duration LIMIT = Duration.ofMinutes(1);

  /** A part of the work. */
  interface Step {
    void run() throws Exception;
  }

  static Trial of(Step only) {
    return new Trial(only, () -> {});
  }

  static void await(String what, BooleanSupplier condition) {
    Patience.until(what, LIMIT, () -> Optional.of(true).filter(_ -> condition.getAsBoolean()));
  }

  static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  static void require(boolean condition, String failure) {
    if (!condition) {
      throw new IllegalStateException(failure);
    }
  }
}
