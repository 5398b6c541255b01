package io.leasehold.raft.internal.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries one batch under the same sequence number. Confined to the strand.
 *
 * @param <T> the store's response
 */
public final class RetriedBatch<T> {

  static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);
  private static final long BACKOFF_MILLIS = 10;
  private static final int BACKOFF_DOUBLINGS = 5;

  private final ClientRuntime runtime;
  private final IntFunction<CompletionStage<T>> propose;
  private final BooleanSupplier wanted;
  private final Supplier<Duration> attemptTimeout;
  private final CompletableFuture<Optional<T>> response = new CompletableFuture<>();
  private Timer.Cancellable retry = () -> {};
  private int attempts;

  private RetriedBatch(
      ClientRuntime runtime,
      IntFunction<CompletionStage<T>> propose,
      BooleanSupplier wanted,
      Supplier<Duration> attemptTimeout) {
    this.attemptTimeout = attemptTimeout;
    this.runtime = runtime;
    this.propose = propose;
    this.wanted = wanted;
  }

  /**
   * Makes attempts until the store responds.
   *
   * @param propose makes the attempt with the given number
   * @param wanted checked before each attempt
   * @return completes on the strand; empty if the batch was no longer wanted
   */
  public static <T> CompletableFuture<Optional<T>> send(
      ClientRuntime runtime, IntFunction<CompletionStage<T>> propose, BooleanSupplier wanted) {
    return send(runtime, propose, wanted, () -> ATTEMPT_TIMEOUT);
  }

  static <T> CompletableFuture<Optional<T>> send(
      ClientRuntime runtime,
      IntFunction<CompletionStage<T>> propose,
      BooleanSupplier wanted,
      Supplier<Duration> attemptTimeout) {
    RetriedBatch<T> batch = new RetriedBatch<>(runtime, propose, wanted, attemptTimeout);
    batch.attempt();
    return batch.response;
  }

  private void attempt() {
    if (!wanted.getAsBoolean()) {
      response.complete(Optional.empty());
      return;
    }
    int attempt = attempts++;
    retry = runtime.after(attemptTimeout.get(), this::attempt);
    var _ =
        completedFuture(attempt)
            .thenCompose(propose::apply)
            .whenComplete((reply, _) -> runtime.run(() -> onAttemptEnd(attempt, reply)));
  }

  private void onAttemptEnd(int attempt, @Nullable T reply) {
    if (reply != null) {
      retry.cancel();
      response.complete(Optional.of(reply));
    } else if (!response.isDone() && attempt == attempts - 1) {
      retry.cancel();
      retry =
          runtime.after(
              Duration.ofMillis(BACKOFF_MILLIS << Math.min(attempt, BACKOFF_DOUBLINGS)),
              this::attempt);
    }
  }
}
