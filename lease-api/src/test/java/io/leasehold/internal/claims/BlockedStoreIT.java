package io.leasehold.internal.claims;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.Losses;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A client library that grants a lease, and then blocks every caller. */
final class BlockedStoreIT {

  private static final Duration PATIENCE = ofSeconds(20);

  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

  @AutoClose
  private final StoreLeases leases = StoreLeases.inRealTime(_ -> new BlockingClaim(), () -> {});

  @AfterEach
  void unblock() {
    unblocked.complete(null);
  }

  private Lease acquire(Duration ttl) {
    Lease lease = leases.lease(LeaseSettings.of("printer", "a", ttl));
    assertThat(lease.acquire()).succeedsWithin(PATIENCE).isEqualTo(true);
    return lease;
  }

  @Test
  void holderIsNotifiedWhileItsRenewalBlocks() {
    Lease lease = acquire(ofSeconds(5));
    Losses losses = Losses.of(lease);

    await().atMost(PATIENCE).until(() -> losses.count() > 0);

    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void closeReturnsAndNotifiesTheHolderWhileItsReleaseBlocks() {
    Lease lease = acquire(Duration.ofMinutes(10));
    lease.releaseOnClose();
    Losses losses = Losses.of(lease);

    Thread closing = Threads.daemon("closing", leases::close);
    closing.start();
    await().atMost(PATIENCE).until(() -> !closing.isAlive() && losses.count() > 0);

    losses.assertOnce(lease, 7, LeaseLost.Reason.CLOSED);
  }

  private final class BlockingClaim implements Claim {
    @Override
    public CompletionStage<OptionalLong> ask() {
      return CompletableFuture.completedFuture(OptionalLong.of(7));
    }

    @Override
    public CompletionStage<Optional<LeaseLost.Reason>> renew() {
      unblocked.join();
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<Void> giveBack() {
      unblocked.join();
      return unblocked;
    }
  }
}
