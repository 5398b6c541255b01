package io.leasehold.harness.demo;

import static java.util.stream.Collectors.toMap;

import io.leasehold.harness.process.LocalCluster;
import io.leasehold.harness.process.NodePlan;
import io.leasehold.harness.process.WorkFolder;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.store.BackupReport;
import io.leasehold.store.RecoveryReport;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two of three members are lost permanently, and a new cluster is recovered from the third. */
final class RecoveryScene {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final int LEASES = 50;

  private final Stage stage;
  private final Path folder;

  RecoveryScene(Stage stage, Path folder) {
    this.stage = stage;
    this.folder = folder;
  }

  void play() {
    stage.scene("recovery", "A majority is lost, and a new cluster is recovered from the survivor");
    List<String> nodes = stage.leaderLast();
    String survivor = nodes.get(0);
    NodeClient leader = stage.node(nodes.get(2));
    acquire(leader, "held-0");
    // The backup flushes the lease table, so the leases acquired below are only in the Raft log.
    checkBackup(survivor, 1, true);
    for (int i = 1; i < LEASES; i++) {
      acquire(leader, "held-" + i);
    }
    Map<String, Long> held = tokens(stage.node(survivor));

    stage.cluster().kill(survivor);
    long missed = acquire(leader, "missed");
    stage.cluster().killAll();
    nodes.subList(1, 3).forEach(id -> WorkFolder.remove(stage.cluster().plan(id).store()));
    stage.say(
        "%s leases are held. %s is killed and misses one more grant. Then the other nodes are killed and their data is deleted."
            .formatted(held.size(), survivor));

    stage.cluster().launch(survivor);
    stage.cluster().process(survivor).awaitReady(Stage.START_MAX);
    checkBackup(survivor, LEASES, false);
    stage.cluster().kill(survivor);

    try (LocalCluster recovered = recover(stage.cluster().plan(survivor).store())) {
      stage.addLogs(recovered);
      stage.start(recovered);
      checkRecovered(recovered, held, missed);
    }
  }

  private void checkBackup(String node, int leases, boolean confirmed) {
    Path file = folder.resolve(confirmed ? "confirmed.zip" : "unconfirmed.zip");
    BackupReport report =
        BackupFile.report(NodeClient.await(stage.node(node).backup(file))).orElseThrow();
    stage.check(
        report.leases() == leases && report.majorityConfirmed() == confirmed,
        "A backup of %s has every lease and says that %s majority confirmed it"
            .formatted(node, confirmed ? "a" : "no"),
        "%s of %s, index %s".formatted(report.leases(), leases, report.index()));
  }

  private LocalCluster recover(Path survivor) {
    List<NodePlan> plans =
        LocalCluster.plan(folder.resolve("recovered"), 3, NodePlan.SMALL_JVM).stream()
            .map(plan -> plan.withCluster("recovered"))
            .toList();
    List<RecoveryReport> reports =
        plans.stream()
            .map(plan -> StoreConfig.of(plan.cluster(), plan.id(), plan.members(), plan.store()))
            .map(config -> StoreNode.recover(survivor, config, Optional.of(Duration.ZERO)))
            .toList();
    stage.say("recover creates three data directories and says: " + reports.get(0).advice());
    stage.say("This drill has killed every old holder, so it skips the wait, as --wait 0 does.");
    return LocalCluster.of(plans);
  }

  private void checkRecovered(LocalCluster recovered, Map<String, Long> held, long missed) {
    stage.check(
        recovered.ids().stream().allMatch(id -> tokens(recovered.client(id)).equals(held)),
        "Every new node has all %s leases with their tokens".formatted(held.size()),
        "");
    NodeClient leader = recovered.client(recovered.leader());
    stage.check(
        !NodeClient.await(leader.acquire("held-1", "other", TTL, Duration.ZERO)).acquired(),
        "A recovered lease is not granted to another owner",
        "");
    long fresh = acquire(leader, "missed");
    stage.check(
        fresh > missed,
        "The first new token is greater than the one that the survivor missed",
        fresh + " > " + missed);
  }

  private static long acquire(NodeClient node, String lease) {
    return BackupScene.token(NodeClient.await(node.acquire(lease, "a", TTL, Duration.ZERO)));
  }

  private static Map<String, Long> tokens(NodeClient node) {
    return NodeClient.await(node.list()).stream()
        .collect(toMap(LeaseRow::name, LeaseRow::fencingToken));
  }
}
