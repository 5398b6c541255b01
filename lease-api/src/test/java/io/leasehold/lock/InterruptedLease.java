package io.leasehold.lock;

import io.leasehold.Lease;
import io.leasehold.testing.ForwardingLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A lease whose waiting acquires are interrupted just as they are granted. */
final class InterruptedLease extends ForwardingLease {

  InterruptedLease(Lease lease) {
    super(lease);
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration maxWait) {
    CompletableFuture<Boolean> interrupted =
        new CompletableFuture<>() {
          @Override
          public Boolean get(long timeout, TimeUnit unit) throws InterruptedException {
            throw new InterruptedException("injected together with the grant");
          }
        };
    interrupted.complete(super.acquire(maxWait).toCompletableFuture().join());
    return interrupted;
  }
}
