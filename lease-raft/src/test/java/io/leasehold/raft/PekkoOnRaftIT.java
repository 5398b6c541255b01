package io.leasehold.raft;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.pekko.LeaseholdSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shards, singletons and the split brain resolver keep their leases through a shutdown, on members
 * and on remote clients.
 */
@ParameterizedClass
@EnumSource(Deployment.Kind.class)
final class PekkoOnRaftIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static final String CONFIG =
      """
      pekko.loglevel = OFF
      pekko.stdout-loglevel = OFF
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.coordinated-shutdown {
        run-by-jvm-shutdown-hook = off
        run-by-actor-system-terminate = off
        phases.before-actor-system-terminate.timeout = 1s
        phases.actor-system-terminate.timeout = 1m
      }
      pekko.cluster {
        jmx.enabled = off
        gossip-interval = 100ms
        leader-actions-interval = 100ms
        periodic-tasks-initial-delay = 100ms
        failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 3s }
        singleton.use-lease = leasehold.pekko
        sharding { use-lease = leasehold.pekko, retry-interval = 200ms }
        downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
        split-brain-resolver {
          active-strategy = lease-majority
          stable-after = 1s
          down-all-when-unstable = off
          lease-majority { lease-implementation = leasehold.pekko, acquire-lease-delay-for-minority = 0s, release-after = 10m }
        }
      }
      """;

  private static ServingCluster members;

  @Parameter private Deployment.Kind kind;

  private final Map<String, LeaseProvider> providers = new HashMap<>();
  private final List<ActorSystem> systems = new ArrayList<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private final CompletableFuture<Void> mayStop = new CompletableFuture<>();

  /** An actor whose cleanup lasts until the test ends it. */
  private final class SlowToStop extends AbstractActor {
    @Override
    public void preStart() {
      started.complete(null);
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }

    @Override
    public void postStop() {
      stopping.complete(null);
      mayStop.join();
    }
  }

  /**
   * Starts a cluster for each kind of provider, because the split brain resolver's lease outlasts
   * its test.
   */
  @BeforeParameterizedClassInvocation(injectArguments = false)
  static void startCluster(@TempDir Path directory) throws IOException {
    members = new ServingCluster(Files.createTempDirectory(directory, "cluster"), config -> config);
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stopCluster() {
    members.close();
  }

  @AfterEach
  void terminateSystems() {
    mayStop.complete(null);
    systems.forEach(PekkoOnRaftIT::terminate);
    if (kind == Deployment.Kind.REMOTE) {
      providers.values().forEach(LeaseProvider::close);
    } else if (members.member("n1").isClosed()) {
      members.start("n1");
    }
  }

  /** Tests may close the provider of n1. */
  private LeaseProvider provider(String node) {
    return providers.computeIfAbsent(node, this::connect);
  }

  private LeaseProvider connect(String node) {
    LeaseProvider leases =
        kind == Deployment.Kind.EMBEDDED
            ? members.member(node)
            : RemoteLeases.connect(RemoteLeasesConfig.of(ServingCluster.NAME, members.seed(node)));
    var _ = stored(leases, "ready");
    return leases;
  }

  private static Optional<LeaseStatus> stored(String name) {
    return stored(members.member("n3"), name);
  }

  private static Optional<LeaseStatus> stored(LeaseProvider leases, String name) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(LIMIT)
        .ignoreException(CompletionException.class)
        .until(() -> leases.inspector().find(name).toCompletableFuture().join(), _ -> true);
  }

  private static void terminate(ActorSystem system) {
    system.terminate();
    assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
  }

  private ActorSystem join(String node) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(CONFIG));
    ActorSystem system =
        ActorSystem.create(
            "shop", BootstrapSetup.create(config).and(LeaseholdSetup.of(provider(node))));
    systems.add(system);
    Cluster member = Cluster.get(system);
    member.join(Cluster.get(systems.getFirst()).selfAddress());
    await().atMost(LIMIT).until(() -> member.selfMember().status().equals(MemberStatus.up()));
    return system;
  }

  private void assertReleasedOnlyAfterTheActorStops(ActorSystem system, String lease) {
    assertThat(started).succeedsWithin(LIMIT);
    Cluster.get(system).down(Cluster.get(system).selfAddress());
    assertThat(stopping).succeedsWithin(LIMIT);

    await()
        .during(ofSeconds(2))
        .atMost(LIMIT)
        .failFast("released while the actor runs", () -> stored(lease).isEmpty())
        .until(() -> stored(lease).isPresent());

    mayStop.complete(null);
    await().atMost(LIMIT).until(() -> stored(lease).isEmpty());
  }

  @Test
  void shardLeaseOutlastsItsEntitiesThoughTheProviderIsClosedEarly() {
    LeaseProvider leases = provider("n1");
    ActorSystem system = join("n1");
    CompletableFuture<Done> closed = new CompletableFuture<>();
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "close-leases",
            () ->
                closed.completeAsync(() -> {
                  leases.close();
                  return Done.getInstance();
                }));
    ClusterSharding.get(system)
        .start(
            "customer",
            Props.create(SlowToStop.class, SlowToStop::new),
            ClusterShardingSettings.create(system),
            new ShardRegion.HashCodeMessageExtractor(1) {
              @Override
              public String entityId(Object message) {
                return "only";
              }
            })
        .tell("start", ActorRef.noSender());

    assertReleasedOnlyAfterTheActorStops(system, "shop-shard-customer-0");
    assertThat(closed).succeedsWithin(LIMIT);
  }

  @Test
  void singletonLeaseOutlastsItsActor() {
    ActorSystem system = join("n1");
    system.actorOf(
        ClusterSingletonManager.props(
            Props.create(SlowToStop.class, SlowToStop::new),
            PoisonPill.getInstance(),
            ClusterSingletonManagerSettings.create(system)),
        "orders");

    assertReleasedOnlyAfterTheActorStops(system, "shop-singleton-pekko://shop/user/orders");
  }

  @Test
  void resolverDecisionOutlastsItsSystemAndProvider() {
    ActorSystem survivor = join("n1");
    survivor.registerOnTermination(provider("n1")::close);
    terminate(join("n2"));
    await().atMost(LIMIT).until(() -> Cluster.get(survivor).state().members().size() == 1);
    assertThat(stored("shop-pekko-sbr")).isPresent();

    terminate(survivor);

    assertThat(stored("shop-pekko-sbr"))
        .hasValueSatisfying(
            held -> assertThat(held.remaining()).isGreaterThan(Duration.ofMinutes(9)));
  }
}
