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
 * @param delay between two attempts
 */
record Hedging(Timer timer, Duration delay) {

  private static final int ATTEMPTS_MAX = 4;
  private static final int DELAYS_PER_TTL = 20;
  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  static Hedging forTtl(Timer timer, Duration ttl) {
    Duration delay = ttl.dividedBy(DELAYS_PER_TTL);
    return new Hedging(timer, delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX);
  }

  /** Sends a request that is safe to apply more than once, and late. */
  <R> CompletableFuture<R> send(Supplier<CompletableFuture<R>> request) {
    CompletableFuture<R> result = new CompletableFuture<>();
    attempt(request, 1, result);
    return result;
  }

  private <R> void attempt(
      Supplier<CompletableFuture<R>> request, int number, CompletableFuture<R> result) {
    boolean last = number == ATTEMPTS_MAX;
    CompletableFuture<R> unusedAttempt =
        start(request)
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    result.complete(response);
                  } else if (last || !EtcdFailures.isMemberUnavailable(failure)) {
                    result.completeExceptionally(failure);
                  }
                });
    if (!last) {
      Timer.Cancellable next = timer.schedule(delay, () -> attempt(request, number + 1, result));
      CompletableFuture<R> unusedCleanup =
          result.whenComplete((response, failure) -> next.cancel());
    }
  }

  private static <R> CompletableFuture<R> start(Supplier<CompletableFuture<R>> request) {
    try {
      return request.get();
    } catch (RuntimeException notSent) {
      return CompletableFuture.failedFuture(notSent);
    }
  }
}
