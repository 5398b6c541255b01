package io.leasehold.internal.claims;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.contract.Losses;
import io.leasehold.internal.provider.Callbacks;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The client of etcd and Kubernetes counts a machine suspend towards its deadlines. */
final class SuspendedClientTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final ScriptedStore store = new ScriptedStore();
  private final LeaseClient client =
      new LeaseClient(
          store, time, time, new Callbacks(Runnable::run), Runnable::run, Runnable::run);
  private final Lease lease =
      new StoreLeases(client, Duration.ZERO, () -> {}).lease(LeaseSettings.of("printer", "a", TTL));
  private final Losses losses = Losses.of(lease);
  private final CompletableFuture<Boolean> acquired = lease.acquire().toCompletableFuture();

  @Test
  void suspendPastTheDeadlineEndsTheGrant() {
    grant();

    suspend(Duration.ofDays(1_000_000));

    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void shorterSuspendShortensTheGrantAndSendsItsRenewal() {
    grant();

    suspend(Duration.ofSeconds(6));

    assertThat(lease.remaining()).isEqualTo(Duration.ofSeconds(2));
    assertThat(store.renewals).hasSize(1);
    losses.assertNone();
  }

  @Test
  void grantThatWasRequestedBeforeALongSuspendIsNotHeld() {
    suspend(TTL);

    store.acquires.getFirst().complete(OptionalLong.of(7));

    assertThat(lease.checkAlive()).isFalse();
    assertThat(store.releases).hasSize(1);
  }

  private void grant() {
    store.acquires.getFirst().complete(OptionalLong.of(7));
    assertThat(acquired).isCompletedWithValue(true);
  }

  private void suspend(Duration duration) {
    client.run(() -> client.suspended(duration));
  }
}
