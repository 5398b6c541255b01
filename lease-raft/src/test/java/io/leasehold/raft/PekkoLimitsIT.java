package io.leasehold.raft;

import static io.leasehold.raft.ServingCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.leasehold.LeaseSettings;
import io.leasehold.pekko.LeaseholdSetup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A remote Pekko node's shards, and the members' limit on its leases. */
final class PekkoLimitsIT {

  private static final int SHARDS_PER_TYPE = 1_000;
  private static final String CONFIG =
      """
      pekko { loglevel = OFF, stdout-loglevel = OFF }
      leasehold.pekko.lease-operation-timeout = 1m
      """;

  @TempDir private Path directory;

  @Test
  void defaultLimitHasRoomForNineEntityTypesOnOneNode() {
    try (ServingCluster members = new ServingCluster(directory, UnaryOperator.identity());
        RemoteLeases client = connect(members)) {
      for (int type = 0; type < 9; type++) {
        acquireShards(client, "type" + type);
      }
    }
  }

  @Test
  void resolverDecidesTwiceThoughShardsHaveReachedTheLimit() {
    try (ServingCluster members =
            new ServingCluster(directory, config -> config.withClientMaxLeases(SHARDS_PER_TYPE));
        RemoteLeases client = connect(members)) {
      acquireShards(client, "type");
      inSystem(
          client,
          system -> {
            for (int decision = 0; decision < 2; decision++) {
              assertThat(awaitFailure(lease(system, "shop-shard-other-0").acquire(), LIMIT))
                  .hasMessageContaining("client-max-leases");
              assertResolverWins(system);
            }
          });
    }
  }

  @Test
  void resolverDecidesThoughTheClientMayOpenNoFurtherSession() {
    try (ServingCluster members =
            new ServingCluster(directory, config -> config.withClientMaxSessions(1));
        RemoteLeases client = connect(members)) {
      acquireShards(client, "type");
      inSystem(client, PekkoLimitsIT::assertResolverWins);
    }
  }

  private static void assertResolverWins(ActorSystem system) {
    assertThat(lease(system, "shop-pekko-sbr").acquire()).succeedsWithin(LIMIT).isEqualTo(true);
  }

  private static void inSystem(RemoteLeases client, Consumer<ActorSystem> test) {
    ActorSystem system =
        ActorSystem.create(
            "shop",
            BootstrapSetup.create(ConfigFactory.load(ConfigFactory.parseString(CONFIG)))
                .and(LeaseholdSetup.of(client)));
    try {
      test.accept(system);
    } finally {
      system.terminate();
      assertThat(system.getWhenTerminated()).succeedsWithin(LIMIT);
    }
  }

  private static Lease lease(ActorSystem system, String name) {
    return LeaseProvider.get(system).getLease(name, "leasehold.pekko", "shop@10.0.0.1:17355");
  }

  private static RemoteLeases connect(ServingCluster members) {
    return RemoteLeases.connect(
        RemoteLeasesConfig.of(ServingCluster.NAME, members.seed("n1")).withRequestTimeout(LIMIT));
  }

  private static void acquireShards(RemoteLeases client, String type) {
    List<CompletionStage<Boolean>> acquires =
        IntStream.range(0, SHARDS_PER_TYPE)
            .mapToObj(
                i -> LeaseSettings.of("shop-shard-" + type + "-" + i, "a", Duration.ofMinutes(2)))
            .map(settings -> client.lease(settings).acquire())
            .toList();
    acquires.forEach(acquire -> assertThat(acquire).succeedsWithin(LIMIT).isEqualTo(true));
  }
}
