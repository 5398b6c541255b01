package io.leasehold.pekko;

import static io.leasehold.testing.Waits.awaitUntil;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.testing.BlockedCommonPool;
import io.leasehold.testing.ForwardingProvider;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Release and expiry of leases when an actor system terminates. */
final class SystemLeasesTest {

  private static final String A = "shop@10.0.0.1:17355";

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
  }

  private List<String> stored() {
    return join(cluster.node("observer").inspector().list()).stream()
        .map(LeaseStatus::name)
        .toList();
  }

  /**
   * See cases.md, 79: in another system, shutdown did not await the release, so the next owner
   * waited for the TTL.
   */
  @Test
  void coordinatedShutdownWaitsForPendingReleases() throws InterruptedException {
    PekkoNode node = PekkoNode.start(cluster.node("n1"), "");
    Lease lease = node.lease("printer", A);
    assertThat(join(lease.acquire())).isTrue();
    cluster.disconnect("n1");
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    CountDownLatch terminating = new CountDownLatch(1);
    CoordinatedShutdown.get(node.system())
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "tell-the-test",
            () -> {
              terminating.countDown();
              return CompletableFuture.completedStage(Done.getInstance());
            });

    CompletionStage<Done> ended = node.shutDown();
    assertThat(terminating.await(200, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(released).isNotDone();
    cluster.reconnect("n1");

    assertThat(terminating.await(10, TimeUnit.SECONDS)).isTrue();
    assertThat(released).isCompletedWithValue(true);
    assertThat(join(ended)).isEqualTo(Done.getInstance());
    assertThat(stored()).isEmpty();
  }

  @Test
  void terminatedSystemReleasesItsLeases() {
    LeaseProvider leases = cluster.node("n1");
    PekkoNode node = PekkoNode.start(leases, "");
    List<Object> losses = new CopyOnWriteArrayList<>();
    assertThat(join(node.lease("printer", A).acquire(losses::add))).isTrue();
    assertThat(join(node.lease("scanner", A).acquire())).isTrue();

    node.close();

    assertThat(stored()).as("released while the provider is open").isEmpty();
    assertThat(losses).isEmpty();
  }

  @Test
  void providerClosedByAnEarlierTerminationCallbackReleasesItsLeases() {
    LeaseProvider leases = cluster.node("n1");
    PekkoNode node = PekkoNode.start(leases, "");
    assertThat(join(node.lease("printer", A).acquire())).isTrue();
    node.system().registerOnTermination(leases::close);

    join(node.shutDown());

    assertThat(stored()).isEmpty();
  }

  @Test
  void providerClosedUnderARunningSystemLeavesItsLeasesToExpire() {
    try (PekkoNode node = PekkoNode.start(cluster.node("n1"), "")) {
      List<Object> losses = new CopyOnWriteArrayList<>();
      assertThat(join(node.lease("printer", A).acquire(losses::add))).isTrue();

      cluster.node("n1").close();

      assertThat(stored()).containsExactly("printer");
      assertThat(losses).hasSize(1);
    }
  }

  @Test
  void splitBrainResolverLeaseLastsForItsReleaseDelayFromTheLastDecision() {
    String config = "pekko.cluster.split-brain-resolver.lease-majority.lease-name = arbiter";
    try (PekkoNode winner = PekkoNode.start(cluster.node("n1"), config);
        PekkoNode loser = PekkoNode.start(cluster.node("n2"), config)) {
      Lease lease = winner.lease("arbiter", A);
      assertThat(join(lease.acquire())).isTrue();
      time.advance(ofSeconds(30));
      assertThat(join(loser.lease("arbiter", "b").acquire())).isFalse();

      assertThat(lease.checkLease()).as("the resolver may skip the acquire").isFalse();
      assertThat(join(lease.acquire())).isTrue();
      time.advance(ofSeconds(30));
    }
    cluster.node("n1").close();

    time.advance(ofSeconds(9));
    assertThat(stored()).containsExactly("arbiter");
    time.advance(ofSeconds(1));
    assertThat(stored()).isEmpty();
  }

  @Test
  void splitBrainResolverLeaseLastsUntilTheOtherSideHasDecidedDespiteAnEarlyRelease() {
    String config = "pekko.cluster.split-brain-resolver.lease-majority.release-after = 1s";
    try (PekkoNode node = PekkoNode.start(cluster.node("n1"), config)) {
      Lease lease = node.lease("shop-pekko-sbr", A);
      assertThat(join(lease.acquire())).isTrue();
      assertThat(join(lease.release())).isTrue();

      time.advance(ofSeconds(21)); // stable-after and the minority's delay are 22 s
      assertThat(stored()).containsExactly("shop-pekko-sbr");
      time.advance(ofSeconds(1));
      assertThat(stored()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3s", "120s"})
  void withoutTimedLeasesTheResolverLeaseOutlastsACloseByItsReleaseDelay(String ttl) {
    String config = "leasehold.pekko { heartbeat-interval = 1s, heartbeat-timeout = " + ttl + " }";
    try (PekkoNode node = PekkoNode.start(new ForwardingProvider(cluster.node("n1")), config)) {
      assertThat(join(node.lease("shop-pekko-sbr", A).acquire())).isTrue();
    }
    cluster.node("n1").close();

    time.advance(ofSeconds(40));
    assertThat(stored()).containsExactly("shop-pekko-sbr");
    time.advance(ofSeconds(1));
    assertThat(stored()).isEmpty();
  }

  @Test
  void withoutTimedLeasesTheResolverLeaseIsReleasedLaterIfTheProviderStaysOpen() throws Exception {
    PekkoNode node =
        PekkoNode.start(
            new ForwardingProvider(cluster.node("n1")),
            "pekko.cluster.split-brain-resolver.lease-majority.release-after = 1s");
    assertThat(join(node.lease("shop-pekko-sbr", A).acquire())).isTrue();
    long closedNanos = System.nanoTime();

    node.close();

    try (var _ = new BlockedCommonPool()) {
      awaitUntil(() -> stored().isEmpty());
    }
    assertThat(Duration.ofNanos(System.nanoTime() - closedNanos)).isGreaterThan(ofSeconds(1));
  }

  @Test
  void applicationClosesItsProviderWhenTheClusterHasShutDown() {
    LeaseProvider leases = cluster.node("n1");
    Config config = PekkoNode.quiet("");

    // The example from the package documentation.
    ActorSystem system =
        ActorSystem.create("shop", BootstrapSetup.create(config).and(LeaseholdSetup.of(leases)));
    system.registerOnTermination(leases::close);
    Lease lease =
        org.apache.pekko.coordination.lease.javadsl.LeaseProvider.get(system)
            .getLease("printer", "leasehold.pekko", A);
    assertThat(join(lease.acquire())).isTrue();

    Done unusedEnd =
        join(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));

    assertThat(lease.checkLease()).isFalse();
    assertThat(stored()).isEmpty();
  }
}
