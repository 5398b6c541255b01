package io.leasehold.internal.concurrent;

import static io.leasehold.internal.concurrent.RunningWork.DEFAULT_GRACE;

import io.leasehold.Subscription;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A provider's own steps at the JVM's exit, and the time for which it needs a quorum. Thread-safe.
 */
public final class ProviderAtExit {

  private final RunningWork work;
  private final BooleanSupplier hasOpenHold;
  private volatile boolean awaitsHolds;

  /**
   * @param hasOpenHold whether the application is using scopes, locks or permits
   */
  public ProviderAtExit(RunningWork work, BooleanSupplier hasOpenHold) {
    this.work = work;
    this.hasOpenHold = hasOpenHold;
  }

  /** Closes the provider, once no hold is open or the default grace has ended. */
  public Subscription close(Runnable close) {
    work.closesAtExit = true;
    ThreadContext context = ThreadContext.capture();
    return JvmExit.registerBlocking(() -> {
      awaitsHolds = hasOpenHold.getAsBoolean();
      var _ = work.markStopping();
      waitWhile(hasOpenHold, DEFAULT_GRACE);
      awaitsHolds = false;
      context.run(close);
    });
  }

  /** Runs a blocking action, once the recipes no longer need their leases. */
  public Subscription afterRecipes(Runnable action) {
    return JvmExit.registerBlocking(() -> {
      work.markExiting();
      waitWhile(() -> stillNeeds().isPositive(), stillNeeds());
      action.run();
    });
  }

  private static void waitWhile(BooleanSupplier condition, Duration limit) {
    var _ =
        new StopWait(limit, Duration.ZERO)
            .await(new CompletableFuture<>(), _ -> condition.getAsBoolean(), () -> {});
  }

  /** Returns for how long the stopping work may still need its leases; zero if there is none. */
  public Duration stillNeeds() {
    return work.stillNeeds(awaitsHolds ? DEFAULT_GRACE : Duration.ZERO);
  }

  /** Returns for how long the running work could need its leases if the JVM began to exit now. */
  public Duration wouldNeed() {
    Duration ofHolds =
        work.closesAtExit && hasOpenHold.getAsBoolean() ? DEFAULT_GRACE : Duration.ZERO;
    return Collections.max(List.of(ofHolds, work.graceOfTasks()));
  }
}
