package io.leasehold.etcd;

import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Resends an unanswered request and takes the first response. jetcd spreads requests round-robin
 * and by default keeps using a silent member for up to 40 s, so a second attempt usually reaches a
 * different member. Earlier attempts stay valid, so a slow cluster still works. Thread-safe.
 *
 * @param ttl of the lease that the requests are for
 */
record Hedging(Timer timer, CallWindow window, Duration ttl) {

  private static final int ATTEMPTS_MAX = 4;
  private static final int DELAYS_PER_TTL = 20;
  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  /** Sends a request that is safe to apply more than once, and late. */
  <R> CompletableFuture<R> send(Supplier<CompletableFuture<R>> request) {
    CompletableFuture<R> result = new CompletableFuture<>();
    attempt(request, 1, result);
    return result;
  }

  /** A request that waits for room is not repeated, since that would only add to the backlog. */
  private <R> void attempt(
      Supplier<CompletableFuture<R>> request, int number, CompletableFuture<R> result) {
    CompletableFuture<Boolean> unusedAttempt =
        window
            .call(
                () ->
                    result.isDone()
                        ? CompletableFuture.completedFuture(false)
                        : attemptNow(request, number, result),
                ttl)
            .exceptionally(result::completeExceptionally);
  }

  /** Completes normally, with whether this attempt completed the result. */
  private <R> CompletableFuture<Boolean> attemptNow(
      Supplier<CompletableFuture<R>> request, int number, CompletableFuture<R> result) {
    boolean last = number == ATTEMPTS_MAX;
    CompletableFuture<Boolean> attempt =
        start(request)
            .handle((response, failure) ->
                failure == null
                    ? result.complete(response)
                    : (last || !EtcdFailures.isMemberUnavailable(failure))
                        && result.completeExceptionally(failure));
    if (!last) {
      Timer.Cancellable next = timer.schedule(delay(), () -> attempt(request, number + 1, result));
      CompletableFuture<R> unusedCleanup = result.whenComplete((_, _) -> next.cancel());
    }
    return attempt;
  }

  private Duration delay() {
    Duration delay = ttl.dividedBy(DELAYS_PER_TTL);
    return delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX;
  }

  private static <R> CompletableFuture<R> start(Supplier<CompletableFuture<R>> request) {
    try {
      return request.get();
    } catch (RuntimeException notSent) {
      return CompletableFuture.failedFuture(notSent);
    }
  }
}
