package io.leasehold.store.member.port.admin;

import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.protocol.CheckTimeout;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits an entry without effect and waits until this replica has applied it. The replica then has
 * everything that was acknowledged before. Thread-safe.
 */
record QuorumCheck(LeaseStore replica, Timer timer) {

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** Completes with the cause of the failure, or empty if a quorum responded in time. */
  CompletableFuture<Optional<String>> run(Duration timeout) {
    CompletableFuture<Optional<String>> result = new CompletableFuture<>();
    Timer.Cancellable timeLimit =
        timer.schedule(
            timeout,
            () -> result.complete(Optional.of(CheckTimeout.explain(timeout, replica.figures()))));
    attempt(result);
    return result.whenComplete((_, _) -> timeLimit.cancel());
  }

  private void attempt(CompletableFuture<Optional<String>> result) {
    StoreStatus status = replica.status();
    status.failure().or(status::waitsFor).ifPresent(why -> result.complete(Optional.of(why)));
    if (result.isDone()) {
      return;
    }
    var _ =
        replica
            .propose(Placeholders.PROBE, 0)
            .thenCompose(reply -> replica.readAt(reply.index()))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                result.complete(Optional.empty());
              } else {
                var unusedRetry = timer.schedule(RETRY_DELAY, () -> attempt(result));
              }
            });
  }
}
