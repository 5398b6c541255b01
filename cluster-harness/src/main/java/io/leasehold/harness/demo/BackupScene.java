package io.leasehold.harness.demo;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Saves a backup, kills the cluster, and restores the backup into a new cluster. */
final class BackupScene {

  /** Outlasts the startup of three nodes on a busy machine. */
  private static final Duration TTL = Duration.ofMinutes(10);

  /** Short enough for the drill to wait for its expiry. */
  private static final Duration SHORT_TTL = Duration.ofSeconds(20);

  private static final int LEASES = 5;

  private final Stage stage;
  private final Path folder;

  BackupScene(Stage stage, Path folder) {
    this.stage = stage;
    this.folder = folder;
  }

  void play() {
    stage.scene("backup", "Backup and restore into a new cluster");
    String node = stage.leaderLast().get(0);
    for (int i = 0; i < LEASES; i++) {
      var _ = token(NodeClient.await(stage.acquire(node, "held-" + i, TTL, Duration.ZERO)));
    }
    long unusedToken =
        token(NodeClient.await(stage.acquire(node, "short", SHORT_TTL, Duration.ZERO)));
    Path file = NodeClient.await(stage.node(node).backup(folder.resolve("leases.zip")));
    stage.say(
        "%s holds %s leases (TTL %s). The backup is saved to %s."
            .formatted(node, LEASES, Figures.of(TTL), file.getFileName()));
    long last = token(NodeClient.await(stage.acquire(node, "later", TTL, Duration.ZERO)));
    Set<String> saved = names(NodeClient.await(stage.node(node).list()));
    saved.remove("later");
    stage.cluster().killAll();
    stage.say("One more lease is acquired, with token " + last + ", and all nodes are killed.");

    try (LocalCluster restored = LocalCluster.of(plans(file))) {
      stage.addLogs(restored);
      stage.start(restored);
      String leader = restored.leader();
      stage.say("Three new nodes are restored from the backup; " + leader + " is the leader.");
      // Read the clock first, so that this time plus the remaining TTL is not after the expiry.
      long readAt = System.nanoTime();
      List<LeaseRow> held = NodeClient.await(restored.client(leader).list());
      stage.check(
          names(held).equals(saved),
          "The new cluster has all %s saved leases".formatted(saved.size()),
          "");
      AcquireAnswer fresh =
          NodeClient.await(restored.client(leader).acquire("later", "x", TTL, Duration.ZERO));
      stage.check(
          token(fresh) > last,
          "Its first token, %s, is greater than the old cluster's last".formatted(token(fresh)),
          "");
      AcquireAnswer taken =
          NodeClient.await(
              restored.client(leader).acquire("short", "x", TTL, SHORT_TTL.multipliedBy(2)));
      Duration ended = Stage.since(readAt);
      Duration left = remaining(held, "short");
      stage.check(
          taken.acquired() && ended.compareTo(left) >= 0,
          "A restored lease without a live holder expires on time, not early",
          "%s were left, and it was granted again after %s"
              .formatted(Figures.of(left), Figures.of(ended)));
    }
  }

  private static Duration remaining(List<LeaseRow> rows, String lease) {
    return rows.stream()
        .filter(row -> row.name().equals(lease))
        .findFirst()
        .map(LeaseRow::remainingMillis)
        .map(Duration::ofMillis)
        .orElseThrow(() -> new SceneFailedException("no holder for lease " + lease));
  }

  /**
   * Plans three nodes of a new cluster, and restores each one's data from the backup file. The old
   * holders died with their nodes, so the cluster need not wait for them.
   */
  private List<NodePlan> plans(Path file) {
    List<NodePlan> plans =
        LocalCluster.plan(folder.resolve("restored"), 3, NodePlan.SMALL_JVM).stream()
            .map(plan -> plan.withCluster("restored"))
            .toList();
    for (NodePlan plan : plans) {
      StoreNode.restore(
          file,
          StoreConfig.of(plan.cluster(), plan.id(), plan.members(), plan.store()),
          Optional.of(Duration.ZERO));
    }
    return plans;
  }

  private static Set<String> names(List<LeaseRow> rows) {
    return rows.stream().map(LeaseRow::name).collect(Collectors.toSet());
  }

  static long token(AcquireAnswer response) {
    if (response.fencingToken() == null) {
      throw new SceneFailedException("a free lease was not granted");
    }
    return response.fencingToken();
  }
}
