package io.leasehold.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.memory.InMemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.coordination.lease.LeaseUsageSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's cluster singleton and sharding on two nodes. The cases are reimplemented from {@code
 * ClusterSingletonLeaseSpec} and {@code ShardWithLeaseSpec} of Pekko 1.7.0. Except in the crash
 * test, Pekko's lease retry interval and the TTL are both two minutes, so a test times out if it
 * depends on a retry or an expiry.
 */
final class PekkoClusterIT {

  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final String SINGLETON = "shop-singleton-pekko://shop/user/orders";
  private static final String CONFIG =
      """
      pekko.loglevel = ERROR
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.cluster {
        jmx.enabled = off
        gossip-interval = 100ms
        leader-actions-interval = 100ms
        periodic-tasks-initial-delay = 100ms
        failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 2s }
        singleton { use-lease = "leasehold.pekko", lease-retry-interval = 2m }
        sharding { use-lease = "leasehold.pekko", lease-retry-interval = 2m, retry-interval = 200ms }
      }
      leasehold.pekko { heartbeat-timeout = 2m, heartbeat-interval = 10s }
      """;

  private final InMemoryCluster leases = InMemoryCluster.inRealTime();
  private final List<PekkoNode> nodes = new ArrayList<>();
  private final List<String> history = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> mayStop = new CompletableFuture<>();

  @AfterEach
  void end() {
    mayStop.complete(true);
    nodes.forEach(PekkoNode::close);
    leases.close();
  }

  /** Starts a node that joins the first node's cluster. */
  private PekkoNode join(String name, String config) {
    PekkoNode node = PekkoNode.start(leases.node(name), CONFIG + config);
    nodes.add(node);
    Cluster cluster = Cluster.get(node.system());
    cluster.join(Cluster.get(nodes.getFirst().system()).selfAddress());
    await(name + " is up")
        .atMost(LIMIT)
        .until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    return node;
  }

  /** An actor that records its start, its stop and the messages it receives. */
  private static final class RecordingActor extends AbstractActor {

    private final String name;
    private final List<String> history;

    RecordingActor(String name, List<String> history) {
      this.name = name;
      this.history = history;
    }

    static Props props(String name, List<String> history) {
      return Props.create(RecordingActor.class, () -> new RecordingActor(name, history));
    }

    @Override
    public void preStart() {
      history.add(name + " started");
    }

    @Override
    public void postStop() {
      history.add(name + " stopped");
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(message -> history.add(name + " got " + message)).build();
    }
  }

  private void startSingleton(PekkoNode node, String name) {
    ActorRef unusedManager =
        node.system()
            .actorOf(
                ClusterSingletonManager.props(
                    RecordingActor.props(name, history),
                    PoisonPill.getInstance(),
                    ClusterSingletonManagerSettings.create(node.system())),
                "orders");
  }

  private void awaitHistory(String... events) {
    await("the expected events")
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(history).containsExactly(events));
  }

  private Optional<LeaseStatus> stored(String name) {
    return leases
        .node("observer")
        .inspector()
        .find(name)
        .toCompletableFuture()
        .orTimeout(10, TimeUnit.SECONDS)
        .join();
  }

  private static String address(PekkoNode node) {
    return Cluster.get(node.system()).selfAddress().hostPort();
  }

  @Test
  void singletonRestartsWhenItsLeaseIsRevoked() {
    PekkoNode node = join("n1", "");
    startSingleton(node, "n1");
    awaitHistory("n1 started");
    LeaseStatus first = stored(SINGLETON).orElseThrow();

    assertThat(leases.node("observer").inspector().revoke(SINGLETON, first.fencingToken(), "test"))
        .succeedsWithin(LIMIT);

    awaitHistory("n1 started", "n1 stopped", "n1 started");
    LeaseStatus second = stored(SINGLETON).orElseThrow();
    assertThat(second.owner()).isEqualTo(address(node)).isEqualTo(first.owner());
    assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    // A singleton reads its token through another handle with the same name and owner.
    LeaseSettings same = LeaseSettings.of(SINGLETON, address(node), Duration.ofMinutes(2));
    assertThat(leases.node("n1").lease(same).fencingToken()).hasValue(second.fencingToken());
  }

  /**
   * See cases.md, 79: in another system, shutdown did not await the release, so the next owner
   * waited for the TTL.
   */
  @Test
  void gracefulShutdownMovesTheSingletonBeforeItsLeaseExpires() {
    PekkoNode first = join("n1", "");
    startSingleton(first, "n1");
    PekkoNode second = join("n2", "");
    startSingleton(second, "n2");
    awaitHistory("n1 started");

    assertThat(first.shutDown()).succeedsWithin(LIMIT);

    awaitHistory("n1 started", "n1 stopped", "n2 started");
    assertThat(stored(SINGLETON)).map(LeaseStatus::owner).hasValue(address(second));
  }

  @Test
  void crashedNodesSingletonMovesAfterItsLeaseExpires() {
    String shortTimeouts =
        """
        leasehold.pekko { heartbeat-timeout = 3s, heartbeat-interval = 500ms }
        pekko.cluster.singleton.lease-retry-interval = 200ms
        """;
    PekkoNode first = join("n1", shortTimeouts);
    startSingleton(first, "n1");
    PekkoNode second = join("n2", shortTimeouts);
    startSingleton(second, "n2");
    awaitHistory("n1 started");

    leases.crash("n1");
    long crashNanos = System.nanoTime();
    Duration left = stored(SINGLETON).orElseThrow().remaining();
    Cluster.get(second.system()).down(Cluster.get(first.system()).selfAddress());

    awaitHistory("n1 started", "n1 stopped", "n2 started");
    assertThat(Duration.ofNanos(System.nanoTime() - crashNanos)).isGreaterThanOrEqualTo(left);
    assertThat(stored(SINGLETON)).map(LeaseStatus::owner).hasValue(address(second));
  }

  /** A singleton that is busy with its first message until {@link #mayStop} completes. */
  private final class SlowActor extends AbstractActor {

    @Override
    public void preStart() {
      history.add("started");
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchAny(_ -> {
            history.add("busy");
            mayStop.join();
          })
          .build();
    }
  }

  /** Starts a manager, whose lease has Pekko's default name if {@code leaseName} is empty. */
  private ActorRef startSlowSingleton(PekkoNode node, String manager, String leaseName) {
    LeaseUsageSettings lease =
        new LeaseUsageSettings("leasehold.pekko", FiniteDuration.apply(2, TimeUnit.MINUTES));
    return node.system()
        .actorOf(
            ClusterSingletonManager.props(
                Props.create(SlowActor.class, SlowActor::new),
                PoisonPill.getInstance(),
                ClusterSingletonManagerSettings.create(node.system())
                    .withLeaseSettings(lease.withLeaseName(leaseName))),
            manager);
  }

  private void downWhileBusy(PekkoNode node, String manager) {
    node.system()
        .actorSelection("/user/" + manager + "/singleton")
        .tell("work", ActorRef.noSender());
    await("the singleton is busy").atMost(LIMIT).until(() -> history.contains("busy"));
    Cluster cluster = Cluster.get(node.system());
    cluster.down(cluster.selfAddress());
    await("the node is down").atMost(LIMIT).until(cluster::isTerminated);
  }

  private void assertKeptUntilTheSingletonStops(String leaseName) {
    Lease rival = leases.node("rival").lease(LeaseSettings.of(leaseName, "rival", LIMIT));
    assertThat(rival.acquire(Duration.ofSeconds(1))).succeedsWithin(LIMIT).isEqualTo(false);

    CompletionStage<Boolean> acquired = rival.acquire(LIMIT);
    mayStop.complete(true);

    assertThat(acquired).succeedsWithin(LIMIT).isEqualTo(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "orders", "shop-singleton-orders"})
  void downedNodeKeepsTheLeaseUntilItsSingletonHasStopped(String leaseName) {
    PekkoNode first = join("n1", "");
    var _ = join("n2", "");
    // This release searches for managers before the singleton's exists.
    var earlier = first.lease("printer", address(first));
    assertThat(earlier.acquire(_ -> {})).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(earlier.release()).succeedsWithin(LIMIT);
    var _ = startSlowSingleton(first, "orders", leaseName);
    awaitHistory("started");

    downWhileBusy(first, "orders");

    assertKeptUntilTheSingletonStops(leaseName.isEmpty() ? SINGLETON : leaseName);
  }

  @Test
  void sharedLeaseIsKeptUntilTheLastOfItsSingletonsHasStopped() {
    PekkoNode node = join("n1", "");
    var _ = startSlowSingleton(node, "a", "shared");
    var _ = startSlowSingleton(node, "b", "shared");
    var _ = startSlowSingleton(node, "c", "shared");
    awaitHistory("started", "started", "started");

    downWhileBusy(node, "b");

    assertKeptUntilTheSingletonStops("shared");
  }

  @Test
  void runningSingletonDelaysNoOtherRelease() {
    PekkoNode node = join("n1", "");
    var _ = startSlowSingleton(node, "orders", "orders");
    ActorRef reports = startSlowSingleton(node, "reports", "reports");
    awaitHistory("started", "started");
    var own = node.lease("printer", address(node));
    assertThat(own.acquire(_ -> {})).succeedsWithin(LIMIT).isEqualTo(true);

    node.system().stop(reports);

    assertThat(own.release()).succeedsWithin(LIMIT);
    assertThat(stored("printer")).isEmpty();
    await().atMost(LIMIT).until(() -> stored("reports").isEmpty());
    assertThat(stored("orders")).isPresent();
  }

  private static ActorRef startShards(PekkoNode node, String name, List<String> history) {
    return ClusterSharding.get(node.system())
        .start(
            "customer",
            RecordingActor.props(name, history),
            ClusterShardingSettings.create(node.system()),
            new ShardRegion.HashCodeMessageExtractor(1) {
              @Override
              public String entityId(Object message) {
                return "the one";
              }
            });
  }

  /**
   * See cases.md, 79: in another system, shutdown did not await the release, so the next owner
   * waited for the TTL.
   */
  @Test
  void gracefulShutdownMovesAShardBeforeItsLeaseExpires() {
    PekkoNode first = join("n1", "");
    ActorRef firstRegion = startShards(first, "n1", history);
    firstRegion.tell("hello", ActorRef.noSender());
    awaitHistory("n1 started", "n1 got hello");
    LeaseStatus held = stored("shop-shard-customer-0").orElseThrow();
    assertThat(held.owner()).isEqualTo(address(first));
    PekkoNode second = join("n2", "");
    ActorRef secondRegion = startShards(second, "n2", history);

    assertThat(first.shutDown()).succeedsWithin(LIMIT);
    secondRegion.tell("hello again", ActorRef.noSender());

    awaitHistory("n1 started", "n1 got hello", "n1 stopped", "n2 started", "n2 got hello again");
    assertThat(stored("shop-shard-customer-0")).map(LeaseStatus::owner).hasValue(address(second));
  }
}
