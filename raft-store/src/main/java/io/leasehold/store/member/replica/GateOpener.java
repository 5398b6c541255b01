package io.leasehold.store.member.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Commits the gate's entry on a leader whose log has none. The leader rejects all other batches
 * until then (correctness.md, P29). Confined to the node's timer.
 */
final class GateOpener {

  private final BooleanSupplier isDue;
  private final BooleanSupplier passGate;
  private final Executor disk;
  private final Supplier<CompletableFuture<?>> propose;
  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

  /**
   * @param isDue whether this member is a ready leader with a closed gate
   * @param passGate prepares the data directory on {@code disk}, and returns whether it has
   * @param propose makes one attempt to commit the gate's entry
   */
  GateOpener(
      BooleanSupplier isDue,
      BooleanSupplier passGate,
      Executor disk,
      Supplier<CompletableFuture<?>> propose) {
    this.isDue = isDue;
    this.passGate = passGate;
    this.disk = disk;
    this.propose = propose;
  }

  /** Starts an attempt if one is due. A leader change or an overload can make it fail. */
  void tick() {
    if (attempt.isDone() && isDue.getAsBoolean()) {
      attempt =
          CompletableFuture.supplyAsync(passGate::getAsBoolean, disk)
              .thenCompose(
                  passed -> passed ? propose.get() : CompletableFuture.completedFuture(null));
    }
  }
}
