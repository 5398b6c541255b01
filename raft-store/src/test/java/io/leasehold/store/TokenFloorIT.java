package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The operator's floor for fencing tokens. */
@Execution(ExecutionMode.CONCURRENT)
final class TokenFloorIT {
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final long FLOOR = 1L << 52;

  @TempDir Path root;
  private int grants;

  @Test
  void floorLetsANewClusterExceedTheTokensOfARestoredAndRecoveredCluster() throws Exception {
    WithoutWait.restore(backup(0), alone("restored", "b"));
    startAndGrant(alone("restored", "b"), 0);
    WithoutWait.recover(root.resolve("b"), alone("shop", "c"));
    long greatest = startAndGrant(alone("shop", "c"), 0);

    assertThat(startAndGrant(alone("shop", "d"), 1))
        .as("a floor below the clock's base")
        .isBetween(1L << 50, greatest - 1);
    assertThat(startAndGrant(alone("shop", "e"), greatest)).isEqualTo(greatest + 1);
    assertThat(startAndGrant(alone("shop", "e"), greatest)).isEqualTo(greatest + 2);
    assertThat(startAndGrant(alone("shop", "e"), 0)).isEqualTo(greatest + 3);
  }

  @Test
  void configuredFloorOverridesTheLowerFloorOfARestore() throws Exception {
    WithoutWait.restore(backup(0), alone("restored", "b"));

    assertThat(startAndGrant(alone("restored", "b"), FLOOR)).isEqualTo(FLOOR + 1);
  }

  @Test
  void restoreOfAClusterAtTheMaximumFloorStillRaisesTheTokens() throws Exception {
    WithoutWait.restore(backup(FLOOR), alone("restored", "b"));

    assertThat(startAndGrant(alone("restored", "b"), FLOOR)).isGreaterThan(FLOOR + (1L << 30));
  }

  @Test
  void onlyMemberWithAFloorWarnsUntilItHasLed() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      lead(cluster.node("n1"));
      cluster.stop("n3");
      long before = grant(cluster.node("n1"));
      StoreNode raised = cluster.start("n3", floor(FLOOR));

      assertThat(grant(raised)).isEqualTo(before + 1);
      awaitUntil(() -> warnsOfTheFloor(raised));
      assertEqualDigests(raised, cluster.node("n1"));

      lead(raised);
      awaitUntil(() -> !warnsOfTheFloor(raised));
      lead(cluster.node("n1"));

      assertThat(grant(cluster.node("n1"))).isEqualTo(FLOOR + 1);
      assertEqualDigests(raised, cluster.node("n2"));
    }
  }

  private static boolean warnsOfTheFloor(StoreNode node) {
    return node.status().warning().orElse("").contains("fencing-token-floor " + FLOOR);
  }

  private static void lead(StoreNode node) {
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> get(node.transferLeadership(node.node()), LIMIT));
  }

  private static void assertEqualDigests(StoreNode one, StoreNode other) {
    awaitAsserted(() -> {
      TableDigest first = get(one.digestAt(other.status().appliedIndex()), LIMIT);
      assertThat(get(other.digestAt(first.index()), LIMIT)).isEqualTo(first);
    });
  }

  private Path backup(long floor) throws Exception {
    Path file = root.resolve("leases.zip");
    try (StoreNode node = StoreNode.start(floor(floor).apply(alone("shop", "a")))) {
      grant(node);
      get(node.backup(file), LIMIT);
    }
    return file;
  }

  private StoreConfig alone(String cluster, String directory) {
    return StoreConfig.of(cluster, "n1", List.of(FreeMembers.named("n1")), root.resolve(directory));
  }

  private static UnaryOperator<StoreConfig> floor(long floor) {
    return config -> config.withEphemeralPort().withFencingTokenFloor(floor);
  }

  private long startAndGrant(StoreConfig config, long floor) {
    try (StoreNode node = StoreNode.start(floor(floor).apply(config))) {
      return grant(node);
    }
  }

  private long grant(StoreNode node) {
    Client client = new Client(++grants);
    client.open(node, TTL);
    Reply reply =
        client.call(node, StoreCluster.acquire("lease " + grants, TTL, 1)).replies().getFirst();
    return ((Reply.Granted) reply).token();
  }
}
