package io.leasehold.pekko;

import static io.leasehold.pekko.PekkoNodes.A;
import static io.leasehold.pekko.PekkoNodes.B;
import static io.leasehold.pekko.PekkoNodes.TTL;
import static io.leasehold.pekko.PekkoNodes.WAIT;
import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Pekko's lease contract. Pekko publishes no test kit, so the cases are reimplemented from its
 * tests: {@code LeaseProviderSpec} of pekko-coordination 1.7.0, and {@code LeaseSpec}, {@code
 * LeaseContentionSpec} and {@code LeaseActorSpec} of Pekko Management's lease-kubernetes 1.2.
 */
final class PekkoLeaseTest {

  private static final Duration NANO = Duration.ofNanos(1);

  @AutoClose private final PekkoNodes nodes = new PekkoNodes();
  private final InMemoryCluster cluster = nodes.cluster();
  private final VirtualTime time = nodes.time();

  private static CompletableFuture<Boolean> acquire(Lease lease) {
    return lease.acquire().toCompletableFuture();
  }

  private static CompletableFuture<Boolean> release(Lease lease) {
    return lease.release().toCompletableFuture();
  }

  private boolean refused(Lease lease) {
    CompletableFuture<Boolean> result = acquire(lease);
    time.advance(WAIT);
    return !result.join();
  }

  private static Throwable failure(CompletableFuture<?> future) {
    return awaitFailure(future, Duration.ofSeconds(10));
  }

  // Loading

  @Test
  void leaseIsLoadedByItsConfigPath() {
    PekkoNode node = nodes.start("n1");

    Lease lease = node.lease("printer", A);

    assertThat(lease).isInstanceOf(PekkoLease.class);
    assertThat(lease.getSettings().leaseName()).isEqualTo("printer");
    assertThat(lease.getSettings().ownerName()).isEqualTo(A);
    assertThat(lease.getSettings().timeoutSettings().getHeartbeatTimeout()).isEqualTo(TTL);
    assertThat(lease.checkLease()).isFalse();
    assertThat(nodes.stored("printer")).as("loading does not acquire").isEmpty();
  }

  @Test
  void sameNameAndOwnerReturnTheSameInstance() {
    PekkoNode node = nodes.start("n1");
    Lease lease = node.lease("printer", A);

    assertThat(node.lease("printer", A)).isSameAs(lease);
    assertThat(node.lease("scanner", A)).isNotSameAs(lease);
    assertThat(node.lease("printer", B)).isNotSameAs(lease);
  }

  @Test
  void missingSetupFailsWithTheRemedy() {
    ActorSystem system = ActorSystem.create("bare", PekkoNode.quiet(""));
    try {
      assertThatThrownBy(() -> LeaseProvider.get(system).getLease("printer", "leasehold.pekko", A))
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContaining("LeaseholdSetup.of(leases)");
    } finally {
      system.terminate();
    }
  }

  @Test
  void nameThatIsTooLongIsRejectedByPekkosProvider() {
    PekkoNode node = nodes.start("n1");

    assertThatThrownBy(() -> node.lease("n".repeat(513), A))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("512 bytes");
  }

  // Acquiring

  @Test
  void freeLeaseIsAcquired() {
    Lease lease = nodes.start("n1").lease("printer", A);

    assertThat(acquire(lease)).isCompletedWithValue(true);

    assertThat(lease.checkLease()).isTrue();
    assertThat(nodes.stored("printer")).map(LeaseStatus::owner).hasValue(A);
  }

  @Test
  void sameOwnerAcquiresAgain() {
    Lease lease = nodes.start("n1").lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);

    assertThat(acquire(lease)).isCompletedWithValue(true);

    assertThat(lease.checkLease()).isTrue();
  }

  @Test
  void otherOwnerIsRejected() {
    PekkoNode node = nodes.start("n1");
    assertThat(acquire(node.lease("printer", A))).isCompletedWithValue(true);
    Lease other = node.lease("printer", B);

    CompletableFuture<Boolean> result = acquire(other);
    time.advance(WAIT.minus(NANO));
    assertThat(result).as("the acquire is queued").isNotDone();
    time.advance(NANO);

    assertThat(result).isCompletedWithValue(false);
    assertThat(other.checkLease()).isFalse();
    assertThat(node.lease("printer", A).checkLease()).isTrue();
  }

  @Test
  void exactlyOneOfManyContendersIsGranted() {
    PekkoNode node = nodes.start("n1");

    List<CompletableFuture<Boolean>> results =
        IntStream.range(0, 30).mapToObj(i -> acquire(node.lease("printer", "client" + i))).toList();
    time.advance(WAIT);

    assertThat(results).extracting(CompletableFuture::join).containsOnlyOnce(true);
  }

  @Test
  void leaseIsRenewedWhileItsNodeRuns() {
    Lease lease = nodes.start("n1").lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);

    time.advance(TTL.multipliedBy(10));

    assertThat(lease.checkLease()).isTrue();
  }

  @Test
  void crashedOwnersLeaseIsFreeOnlyAfterItsTtl() {
    assertThat(acquire(nodes.start("n1").lease("printer", A))).isCompletedWithValue(true);
    Lease other = nodes.start("n2").lease("printer", B);

    cluster.crash("n1");
    time.advance(TTL.minus(WAIT).minus(NANO));
    assertThat(refused(other)).isTrue();
    time.advance(NANO);

    assertThat(acquire(other)).isCompletedWithValue(true);
  }

  // Releasing

  @Test
  void releasedLeaseIsFree() {
    PekkoNode node = nodes.start("n1");
    Lease lease = node.lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);

    assertThat(release(lease)).isCompletedWithValue(true);

    assertThat(lease.checkLease()).isFalse();
    assertThat(acquire(node.lease("printer", B))).isCompletedWithValue(true);
    assertThat(release(node.lease("printer", B))).isCompletedWithValue(true);
    assertThat(acquire(lease)).isCompletedWithValue(true);
  }

  @Test
  void releaseByAnotherOwnerFreesNothing() {
    PekkoNode node = nodes.start("n1");
    Lease lease = node.lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);

    assertThat(release(node.lease("printer", B)))
        .as("true means that the caller does not hold the lease")
        .isCompletedWithValue(true);

    assertThat(lease.checkLease()).isTrue();
  }

  @Test
  void releaseHandsTheLeaseOverToAnAcquireThatWaits() {
    Lease lease = nodes.start("n1").lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);
    Lease next = nodes.start("n2").lease("printer", B);
    CompletableFuture<Boolean> result = acquire(next);
    assertThat(result).isNotDone();

    assertThat(release(lease)).isCompletedWithValue(true);

    assertThat(result).as("granted without advancing time").isCompletedWithValue(true);
    assertThat(next.checkLease()).isTrue();
  }

  @Test
  void releaseEndsAnAcquireThatWaits() {
    PekkoNode node = nodes.start("n1");
    assertThat(acquire(node.lease("printer", A))).isCompletedWithValue(true);
    CompletableFuture<Boolean> result = acquire(node.lease("printer", B));

    assertThat(release(node.lease("printer", B))).isCompletedWithValue(true);

    assertThat(result).isCompletedWithValue(false);
  }

  // Restarting

  private static final String RECLAIM = "leasehold.pekko.reclaim = on";

  @Test
  void replacementWithTheSameAddressNeverHoldsTheLeaseBesideAPartitionedNode() {
    Lease old = nodes.start("n1").lease("printer", A);
    assertThat(acquire(old)).isCompletedWithValue(true);
    cluster.disconnect("n1");
    Lease replacement = nodes.start("n2").lease("printer", A);

    assertThat(refused(replacement)).isTrue();
    assertThat(old.checkLease()).isTrue();
    time.advance(TTL);

    assertThat(old.checkLease()).isFalse();
    assertThat(acquire(replacement)).isCompletedWithValue(true);
  }

  @Test
  void withReclaimARestartedNodeRegainsItsLeaseImmediately() {
    assertThat(acquire(nodes.start("n1").lease("printer", A))).isCompletedWithValue(true);
    cluster.crash("n1");

    Lease again = nodes.start("n1", RECLAIM).lease("printer", A);

    assertThat(acquire(again)).as("granted without advancing time").isCompletedWithValue(true);
  }

  @Test
  void withReclaimTheOlderProcessIsNotifiedOfTheTakeover() {
    Lease old = nodes.start("n1", RECLAIM).lease("printer", A);
    Losses losses = new Losses();
    assertThat(losses.acquire(old)).isCompletedWithValue(true);

    Lease again = nodes.start("n2", RECLAIM).lease("printer", A);
    assertThat(acquire(again)).isCompletedWithValue(true);

    assertThat(old.checkLease()).isFalse();
    assertThat(losses).singleElement().asString().contains("TAKEN_OVER");
    assertThat(refused(old)).as("the older process cannot reclaim").isTrue();
  }

  @Test
  void restartedNodeWaitsForExpiry() {
    assertThat(acquire(nodes.start("n1").lease("printer", A))).isCompletedWithValue(true);
    cluster.crash("n1");
    Lease again = nodes.start("n1").lease("printer", A);

    assertThat(refused(again)).isTrue();
    time.advance(TTL);

    assertThat(acquire(again)).isCompletedWithValue(true);
  }

  // Failing

  private static final String SHORT_TIMEOUTS =
      """
      leasehold.pekko { lease-operation-timeout = 100ms, acquire-wait = 50ms }
      """;

  @Test
  void acquireWithoutAResponseTimesOutAndLeavesNoGrant() {
    Lease lease = nodes.start("n1", SHORT_TIMEOUTS).lease("printer", A);
    cluster.disconnect("n1");
    Losses losses = new Losses();

    assertThat(failure(losses.acquire(lease)))
        .isInstanceOf(LeaseTimeoutException.class)
        .hasMessageContainingAll("acquire of lease 'printer' by '" + A + "'", "100 ms");

    cluster.reconnect("n1");
    assertThat(lease.checkLease()).isFalse();
    assertThat(nodes.stored("printer")).isEmpty();
    assertThat(losses).isEmpty();
    assertThat(acquire(lease)).isCompletedWithValue(true);
  }

  @Test
  void endingADerivedStageWithdrawsTheAcquire() {
    Lease lease = nodes.start("n1", "").lease("printer", A);
    cluster.disconnect("n1");

    lease.acquire().thenRun(() -> {}).toCompletableFuture().cancel(false);
    cluster.reconnect("n1");

    assertThat(lease.checkLease()).isFalse();
    assertThat(nodes.stored("printer")).isEmpty();
  }

  @Test
  void releaseWithoutAResponseTimesOutAndTakesEffectLater() {
    Lease lease = nodes.start("n1", SHORT_TIMEOUTS).lease("printer", A);
    assertThat(acquire(lease)).isCompletedWithValue(true);
    cluster.disconnect("n1");

    assertThat(failure(release(lease)))
        .isInstanceOf(LeaseTimeoutException.class)
        .hasMessageContainingAll("release of lease 'printer'", "100 ms");

    assertThat(lease.checkLease()).isFalse();
    assertThat(nodes.stored("printer")).isPresent();
    cluster.reconnect("n1");
    assertThat(nodes.stored("printer")).isEmpty();
  }

  @Test
  void indeterminateFailureIsReportedAsATimeout() {
    Lease lease = nodes.start("n1").lease("printer", A);
    cluster.disconnect("n1");
    CompletableFuture<Boolean> result = acquire(lease);

    time.advance(TTL);

    assertThat(failure(result))
        .isInstanceOf(LeaseTimeoutException.class)
        .hasCauseInstanceOf(io.leasehold.LeaseIndeterminateException.class);
  }

  @Test
  void definiteFailureIsNotReportedAsATimeout() {
    InMemoryLeases leases = cluster.node("n1");
    Lease lease = nodes.start("n1").lease("printer", A);
    leases.close();

    assertThat(failure(acquire(lease)))
        .isExactlyInstanceOf(LeaseException.class)
        .hasCauseInstanceOf(io.leasehold.LeaseUnavailableException.class);
    assertThat(release(lease)).isCompletedWithValue(true);
  }
}
