package io.leasehold.internal.job;

import io.leasehold.Checkpoint;
import io.leasehold.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Holds a lease only to change its checkpoint. */
public final class BriefHold {

  private BriefHold() {}

  /**
   * Completes after the release with the action's result, or with false if the lease stays held.
   */
  public static CompletionStage<Boolean> of(
      Lease lease, Duration wait, Function<Checkpoint, CompletionStage<Boolean>> action) {
    return lease
        .acquire(wait)
        .thenCompose(granted ->
            granted ? applyAndRelease(lease, action) : CompletableFuture.completedStage(false));
  }

  private static CompletionStage<Boolean> applyAndRelease(
      Lease lease, Function<Checkpoint, CompletionStage<Boolean>> action) {
    CompletableFuture<Boolean> applied =
        CompletableFuture.completedFuture(lease)
            .thenCompose(it -> action.apply(it.checkpoint(it.fencingToken().orElse(0))));
    return applied
        .handle((_, _) -> lease)
        .thenCompose(Lease::release)
        .exceptionally(_ -> null)
        .thenCompose(_ -> applied);
  }
}
