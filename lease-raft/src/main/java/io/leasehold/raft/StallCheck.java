package io.leasehold.raft;

import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Fails a health check if the client's own strand or timer is blocked. The {@link QuorumProbe}
 * would blame the quorum, or never time out. Liveness is unaffected, because a process pause looks
 * the same.
 */
final class StallCheck {

  private static final Duration BEFORE_TIMEOUT = QuorumProbe.LIMIT.minusMillis(100);
  private static final Duration AFTER_TIMEOUT = QuorumProbe.LIMIT.plusMillis(300);

  private StallCheck() {}

  /** Makes a request, which succeeds only once a task has also passed the timer and the strand. */
  static CompletionStage<?> around(ClientRuntime runtime, Supplier<CompletionStage<?>> request) {
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    failUnless(passed, BEFORE_TIMEOUT, result, runtime);
    failUnless(result, AFTER_TIMEOUT, result, runtime); // in case the timer blocks meanwhile
    var unusedTask = runtime.after(Duration.ZERO, () -> passed.complete(true));
    var unusedStage =
        request
            .get()
            .thenCompose(_ -> passed)
            .handle((_, failure) ->
                failure == null ? result.complete(true) : result.completeExceptionally(failure));
    return result;
  }

  private static void failUnless(
      CompletableFuture<?> awaited,
      Duration limit,
      CompletableFuture<?> result,
      ClientRuntime runtime) {
    Timer.Cancellable alarm =
        runtime
            .backstop()
            .after(
                limit,
                () ->
                    result.completeExceptionally(
                        new LeaseUnavailableException(
                            "the lease client is blocked or lacks CPU time; take a thread dump if it does not recover")));
    var _ = awaited.whenComplete((_, _) -> alarm.cancel());
  }
}
