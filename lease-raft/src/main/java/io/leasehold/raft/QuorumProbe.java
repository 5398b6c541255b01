package io.leasehold.raft;

import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.protocol.CheckTimeout;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a quorum responds. A known leader is not enough, because a partitioned leader keeps
 * its role for a while. Concurrent checks share one probe. Thread-safe.
 */
final class QuorumProbe {

  /** How long a health check waits for a quorum. */
  static final Duration LIMIT = Duration.ofMillis(1_500);

  private final Supplier<? extends CompletionStage<?>> quorumRead;
  private final Supplier<StoreFigures> replica;
  private final Timer timer;
  private final Duration limit;
  private final AtomicReference<@Nullable CompletableFuture<Optional<String>>> currentProbe =
      new AtomicReference<>();

  /**
   * @param quorumRead a request that succeeds only with a quorum
   * @param replica shows whether a timeout has a local cause
   * @param limit the timeout of the request
   */
  QuorumProbe(
      Supplier<? extends CompletionStage<?>> quorumRead,
      Supplier<StoreFigures> replica,
      Timer timer,
      Duration limit) {
    this.quorumRead = quorumRead;
    this.replica = replica;
    this.timer = timer;
    this.limit = limit;
  }

  /** Completes with the cause of the failure, or empty if a quorum responded. */
  CompletableFuture<Optional<String>> probe() {
    CompletableFuture<Optional<String>> mine = new CompletableFuture<>();
    while (true) {
      CompletableFuture<Optional<String>> running = currentProbe.get();
      if (running != null && !running.isDone()) {
        return running;
      }
      if (currentProbe.compareAndSet(running, mine)) {
        try {
          begin(mine);
        } catch (RuntimeException | Error e) {
          currentProbe.set(null); // later checks must not wait for a probe that never started
          mine.complete(Optional.of("the health check failed: " + e));
        }
        return mine;
      }
    }
  }

  private void begin(CompletableFuture<Optional<String>> probe) {
    Timer.Cancellable timeout =
        timer.schedule(
            limit, () -> probe.complete(Optional.of(CheckTimeout.explain(limit, replica.get()))));
    var _ =
        quorumRead
            .get()
            .whenComplete((_, failure) -> {
              timeout.cancel();
              probe.complete(
                  failure == null
                      ? Optional.empty()
                      : Optional.of(String.valueOf(Futures.unwrap(failure).getMessage())));
            });
  }
}
