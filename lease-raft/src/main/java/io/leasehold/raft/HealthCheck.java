package io.leasehold.raft;

import io.leasehold.store.StoreStatus;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Combines a member's local status with a {@link QuorumProbe}. Thread-safe. */
final class HealthCheck {

  private final Supplier<StoreStatus> status;
  private final QuorumProbe quorum;

  /**
   * @param quorumRead a request that succeeds only with a quorum
   * @param limit the timeout of that request
   */
  HealthCheck(
      Supplier<StoreStatus> status,
      Supplier<StoreFigures> figures,
      Supplier<? extends CompletionStage<?>> quorumRead,
      Timer timer,
      Duration limit) {
    this.status = status;
    this.quorum = new QuorumProbe(quorumRead, figures, timer, limit);
  }

  /** Completes within the timeout, on any thread; never fails. */
  CompletionStage<NodeHealth> run() {
    NodeHealth before = NodeHealth.of(status.get());
    if (!before.serves()) {
      return CompletableFuture.completedFuture(before);
    }
    return quorum.probe().thenApply(noQuorum -> NodeHealth.of(status.get(), noQuorum));
  }
}
