package io.leasehold.harness.process;

import static io.leasehold.server.client.NodeClient.await;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.StatusView.MemberView;
import io.leasehold.store.BackupReport;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/operations.md on node processes, over HTTP. */
final class ProceduresIT {

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final Optional<Duration> NO_WAIT_FOR_OLD_HOLDERS = Optional.of(Duration.ZERO);

  @TempDir Path folder;

  @Test
  void holderKeepsItsLeaseWhileTheOtherMembersAreRestartedRemovedAndReplaced() {
    try (LocalCluster cluster = LocalCluster.start(folder, 3)) {
      NodeClient holder = cluster.client("n1");
      long token = acquire(holder, "held", Duration.ofSeconds(10));

      await(holder.transfer("n2"));
      cluster.process("n2").stop();
      cluster.restart("n2");

      await(holder.transfer("n2"));
      await(holder.removeMember("n2"));
      eventually(() ->
          assertThat(await(holder.status()).members())
              .extracting(MemberView::id)
              .containsExactly("n1", "n3"));
      cluster.process("n2").stop();
      addEmpty(cluster, "n2");

      cluster.kill("n3");
      addEmpty(cluster, "n3");
      cluster.kill("n2");

      eventually(() -> acquire(cluster.client("n3"), "by the new quorum", LONG));
      var held = await(holder.find("held", "a"));
      assertThat(held.alive()).isTrue();
      assertThat(held.fencingToken()).isEqualTo(token);
    }
  }

  @Test
  void restoredLeaseWithoutAHolderExpiresOnTime() {
    Path backup = folder.resolve("leases.zip");
    long last;
    try (LocalCluster old = LocalCluster.start(folder.resolve("old"), 1)) {
      acquire(old.client("n1"), "abandoned", Duration.ofSeconds(20));
      await(old.client("n1").backup(backup));
      last = acquire(old.client("n1"), "later", LONG);
      old.killAll();
    }
    NodePlan plan = newCluster();
    StoreNode.restore(backup, store(plan), NO_WAIT_FOR_OLD_HOLDERS);

    try (LocalCluster restored = LocalCluster.of(List.of(plan)).start()) {
      NodeClient node = restored.client("n1");
      // Read first, so that this time plus the remaining TTL is not after the expiry.
      long readAt = System.nanoTime();
      long remaining = requireNonNull(await(node.find("abandoned")).remainingMillis());

      assertThat(await(node.acquire("abandoned", "b", LONG, LIMIT)).fencingToken())
          .isGreaterThan(last);
      assertThat(Duration.ofNanos(System.nanoTime() - readAt).toMillis())
          .isGreaterThanOrEqualTo(remaining);
    }
  }

  @Test
  void survivorOfALostMajorityGivesAnUnconfirmedBackupAndANewCluster() {
    Path survivor;
    Map<String, Long> held;
    long missed;
    try (LocalCluster old = LocalCluster.start(folder.resolve("old"), 3)) {
      NodeClient leader = old.client("n2");
      await(leader.transfer("n2"));
      acquire(leader, "in the table", LONG);
      // A backup flushes the table, so the next lease is only in the log.
      assertThat(backUp(old.client("n1")).majorityConfirmed()).isTrue();
      acquire(leader, "in the log", LONG);
      held = tokens(old.client("n1"));
      old.kill("n1");
      missed = acquire(leader, "missed", LONG);
      old.killAll();

      old.launch("n1");
      old.awaitReady("n1");
      BackupReport report = backUp(old.client("n1"));
      assertThat(report.majorityConfirmed()).isFalse();
      assertThat(report.leases()).isEqualTo(2);
      old.killAll();
      survivor = old.plan("n1").store();
    }
    NodePlan plan = newCluster();
    StoreNode.recover(survivor, store(plan), NO_WAIT_FOR_OLD_HOLDERS);

    try (LocalCluster recovered = LocalCluster.of(List.of(plan)).start()) {
      NodeClient node = recovered.client("n1");
      assertThat(tokens(node)).hasSize(2).isEqualTo(held);
      assertThat(await(node.acquire("in the log", "b", LONG, Duration.ZERO)).acquired()).isFalse();
      assertThat(acquire(node, "missed", LONG)).isGreaterThan(missed);
    }
  }

  @Test
  void nodeReportsItsFullDiskAndServesAfterARestartWithSpace() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"));
        LocalCluster cluster = LocalCluster.start(disk.path(), 1)) {
      NodeClient node = cluster.client("n1");
      long token = acquire(node, "held", LONG);

      disk.fill(0);
      // The log has preallocated space, but a snapshot flushes the table.
      var _ = node.snapshot();
      eventually(() -> {
        var _ = node.acquire(UUID.randomUUID().toString(), "a", LONG, Duration.ZERO);
        assertThat(await(node.status()).failure()).contains("full");
      });
      assertThat(node.isHealthy()).isFalse();

      cluster.kill("n1");
      disk.free();
      cluster.restart("n1");
      assertThat(tokens(node)).containsEntry("held", token);
    }
  }

  /** Starts a stopped node without its data, and adds it once it asks for that. */
  private static void addEmpty(LocalCluster cluster, String id) {
    WorkFolder.remove(cluster.plan(id).store());
    cluster.launch(id);
    NodeClient node = cluster.client(id);
    eventually(() -> assertThat(await(node.status()).waitsFor()).contains("members add"));
    assertThat(node.isHealthy()).isFalse();

    assertThat(await(cluster.client("n1").addMember(id, cluster.plan(id).address())).members())
        .hasSize(3);
    cluster.awaitServing(id);
  }

  private NodePlan newCluster() {
    return NodePlan.cluster(
            "new", folder.resolve("new"), 1, NodePlan.PATIENT_ELECTION, NodePlan.SMALL_JVM)
        .getFirst();
  }

  private static StoreConfig store(NodePlan plan) {
    return StoreConfig.of(plan.cluster(), plan.id(), plan.members(), plan.store());
  }

  private BackupReport backUp(NodeClient node) {
    Path file = folder.resolve(UUID.randomUUID() + ".zip");
    return BackupFile.report(await(node.backup(file))).orElseThrow();
  }

  private static long acquire(NodeClient node, String lease, Duration ttl) {
    return requireNonNull(await(node.acquire(lease, "a", ttl, Duration.ZERO)).fencingToken());
  }

  private static Map<String, Long> tokens(NodeClient node) {
    return await(node.list()).stream().collect(toMap(LeaseRow::name, LeaseRow::fencingToken));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(LIMIT)
        .dontCatchUncaughtExceptions()
        .ignoreException(NodeCallException.class)
        .untilAsserted(assertion);
  }
}
