package io.leasehold.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.contract.Losses;
import io.leasehold.lock.LeaseLock;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Closing a provider does not release leases whose work may still be running. */
final class ExpireOnCloseTest {

  private static final Duration TTL = Duration.ofMillis(100);
  private static final LeaseSettings BUSY = LeaseSettings.of("busy", "a", TTL);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider leases = cluster.node("n1");

  @Test
  void plainLeaseExpiresAndItsLossNamesTheRemedy() {
    Lease lease = leases.lease(BUSY);
    Losses losses = Losses.of(lease);
    assertThat(lease.acquire()).isCompletedWithValue(true);

    leases.close();

    assertLeftToExpire();
    assertThat(losses.seen().getFirst().message())
        .contains("release it before", "releaseOnClose()");
  }

  @Test
  void markedLeaseExpiresIfRegisteredWorkHasNotStopped() {
    Lease lease = leases.lease(BUSY);
    lease.releaseOnClose();
    assertThat(lease.acquire()).isCompletedWithValue(true);
    var _ = leases.beforeClose(CompletableFuture::new);

    leases.close();

    assertLeftToExpire();
  }

  @Test
  void lockedLeaseLockExpiresEvenIfItsLeaseWasMarked() {
    Lease marked = leases.lease(BUSY);
    marked.releaseOnClose();
    LeaseLock lock = new LeaseLock(marked);
    lock.lock();
    Lease idle = leases.lease(BUSY.withName("idle"));
    idle.releaseOnClose();
    assertThat(idle.acquire()).isCompletedWithValue(true);

    leases.close();

    assertThat(lock.checkAlive()).isFalse();
    assertLeftToExpire();
  }

  @Test
  void singletonThatOutlastsTheCloseKeepsItsLeaseUntilItExpires() {
    Singleton singleton =
        Singleton.builder(leases, BUSY).timer(time).startAsync(_ -> new CompletableFuture<>());
    assertThat(singleton.state()).isEqualTo(Singleton.State.RUNNING);

    singleton.close();
    leases.close();

    assertLeftToExpire();
  }

  private void assertLeftToExpire() {
    LeaseInspector inspector = cluster.node("n2").inspector();
    assertThat(inspector.list().toCompletableFuture().join())
        .extracting(LeaseStatus::name)
        .containsExactly("busy");
    time.advance(TTL);
    assertThat(inspector.list()).isCompletedWithValue(List.of());
  }
}
