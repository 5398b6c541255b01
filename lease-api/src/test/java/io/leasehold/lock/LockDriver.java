package io.leasehold.lock;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Uses the recipes of its own class loader. */
final class LockDriver implements LockCalls {

  @Override
  public CompletionStage<Runnable> acquire(
      Kind kind, LeaseProvider node, Duration maxWait, Timer timer, RandomGenerator random) {
    LeaseSettings settings = LeaseSettings.of("mixed", "pod", Duration.ofSeconds(10));
    CompletionStage<? extends HeldLease> call =
        switch (kind) {
          case READ -> ReadWriteLease.of(node, settings, timer, random).acquireReadAsync(maxWait);
          case WRITE -> ReadWriteLease.of(node, settings, timer, random).acquireWriteAsync(maxWait);
          case PERMIT ->
              LeaseSemaphore.of(node, settings, PERMITS, timer, random).acquireAsync(maxWait);
        };
    return call.thenApply(held -> held::release);
  }
}
