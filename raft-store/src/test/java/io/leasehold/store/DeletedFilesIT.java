package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertHeld;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.FailureTolerance;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cleanup job deletes or empties files of running members. */
final class DeletedFilesIT {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final String ALARM = "needs for a restart";

  @TempDir Path root;
  private final Client client = new Client(1);

  private void hold(StoreCluster cluster) throws Exception {
    long index = client.hold(cluster.leader(), "held", TTL).index();
    for (StoreNode node : cluster.nodes()) {
      get(node.readAt(index), LIMIT);
      get(node.snapshot(), LIMIT);
    }
    client.call(cluster.leader());
  }

  private static List<Path> find(Path directory, String names) throws IOException {
    List<Path> files = new FileTree(directory).findAll(names);
    assertThat(files).isNotEmpty();
    return files;
  }

  private static void delete(Path directory, String names) throws IOException {
    for (Path file : find(directory, names)) {
      Files.delete(file);
    }
  }

  /** Acts like logrotate's {@code copytruncate}. */
  private static void rotate(Path directory, String names) throws IOException {
    for (Path file : find(directory, names)) {
      Files.copy(file, file.resolveSibling(file.getFileName() + ".1"));
      Files.write(file, new byte[0]);
    }
  }

  private static void awaitAlarm(StoreNode node, String... parts) {
    awaitAsserted(
        () -> assertThat(node.status().warning().orElse("")).contains(ALARM).contains(parts));
  }

  private static void awaitTolerance(StoreCluster cluster, int expected) {
    for (StoreNode node : cluster.nodes()) {
      awaitUntil(() ->
          FailureTolerance.of(get(node.replica().administration().checkMembers(), LIMIT))
                  == expected
              && node.failureTolerance() == expected);
    }
  }

  private void assertHeldOn(StoreNode node) throws Exception {
    assertHeld(node, client.call(node).index());
    assertThat(node.status().failure()).isEmpty();
  }

  private void replace(StoreCluster cluster, String id) throws Exception {
    cluster.stop(id);
    replaceStopped(cluster, id);
  }

  private void replaceStopped(StoreCluster cluster, String id) throws Exception {
    Files.move(cluster.folder(id), root.resolve(id + ".old"));
    StoreNode leader = cluster.leader();
    cluster.start(id);
    get(leader.addMember(cluster.member(id)), LIMIT);
  }

  @ParameterizedTest
  @CsvSource({
    "node.properties, node.properties, true",
    "raft-meta, raft-meta, true",
    "log_inprogress_.*, log_, true",
    "CURRENT|OPTIONS.*, CURRENT, true",
    "MANIFEST.*, MANIFEST, false",
    ".*sst, .sst, false"
  })
  void onlyVoterNamesTheFileAndServesUntilItIsRestoredOrRecovered(
      String files, String named, boolean canSnapshot) throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(
            root, List.of(FreeMembers.named("n1")), StoreConfig::withEphemeralPort)) {
      hold(cluster);
      StoreNode node = cluster.leader();

      delete(root, files);

      awaitAlarm(node, named, "do not restart", "only voter");
      Path backup = root.resolve("backup.zip");
      if (canSnapshot) {
        get(node.backup(backup), LIMIT);
        get(node.snapshot(), LIMIT);
      } else {
        assertThatThrownBy(() -> get(node.snapshot(), LIMIT))
            .hasMessageContainingAll("the table has lost", named);
        assertThat(node.backup(backup)).failsWithin(LIMIT);
      }
      assertHeldOn(node);

      cluster.stopAll();
      StoreConfig next = StoreConfig.of("next", "n1", cluster.members(), root.resolve("next"));
      if (canSnapshot) {
        WithoutWait.restore(backup, next);
      } else {
        WithoutWait.recover(cluster.folder("n1"), next);
      }
      try (StoreNode successor = SingleNodes.start(next)) {
        assertHeldOn(successor);
      }
    }
  }

  @Test
  void transferSavesADeletedMembershipAgain() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, config -> config)) {
      hold(cluster);

      delete(root, "raft-meta.conf");

      cluster.nodes().forEach(node -> awaitAlarm(node, "raft-meta.conf"));
      awaitUntil(() -> get(cluster.leader().transferLeadership(cluster.follower().node()), LIMIT));
      awaitTolerance(cluster, 1);
      assertThat(find(root, "raft-meta.conf")).hasSize(3);
    }
  }

  @Test
  void startSavesTheMembershipAgainWhileTheLogStillHasIt() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, config -> config)) {
      hold(cluster);
      cluster.stopAll();
      Path file = find(cluster.folder("n1"), "raft-meta.conf").getFirst();
      byte[] saved = Files.readAllBytes(file);

      // Alone, the member applies no further entry, which would also write the file.
      Files.delete(file);
      cluster.start("n1");
      assertThat(file).hasBinaryContent(saved);

      cluster.stop("n1");
      Files.write(file, new byte[0]);
      cluster.start("n1");
      assertThat(file).hasBinaryContent(saved);
    }
  }

  @Test
  void noMemberCountsTheAffectedOneUntilItsFileIsBack() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      hold(cluster);
      awaitTolerance(cluster, 1);
      Path file = cluster.folder("n2").resolve("table/CURRENT");

      Files.move(file, root.resolve("aside"));
      awaitAlarm(cluster.node("n2"), "CURRENT");
      awaitTolerance(cluster, 0);

      Files.move(root.resolve("aside"), file);
      awaitTolerance(cluster, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.properties|raft-meta|CURRENT|OPTIONS.*", "log_inprogress_.*"})
  void allThreeAffectedMembersCanBeReplacedInTurn(String files) throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      hold(cluster);
      delete(root, files);
      cluster.nodes().forEach(node -> awaitAlarm(node, "stop no other member", "Deleted files"));
      awaitTolerance(cluster, 0);

      StoreNode leader = cluster.leader();
      get(leader.backup(root.resolve("backup.zip")), LIMIT);
      for (StoreNode node : cluster.nodes()) {
        if (node != leader) {
          replace(cluster, node.node());
        }
      }
      replace(cluster, leader.node());

      awaitTolerance(cluster, 1);
      assertHeldOn(cluster.leader());
    }
  }

  @Test
  void membersWithEmptiedSegmentsAreReplacedInTurnTheStoppedOneFirst() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      client.open(cluster.leader(), TTL);
      for (StoreNode node : cluster.nodes()) {
        cluster.awaitSameIndex(node, cluster.leader());
      }
      rotate(root, "log_inprogress_.*");
      client.call(cluster.leader(), acquire("held", TTL, 1));
      cluster.nodes().forEach(node -> awaitAlarm(node, "was emptied", "stop no other member"));

      // The new term closes the emptied segments, and stops no member.
      awaitUntil(() -> get(cluster.leader().transferLeadership(cluster.follower().node()), LIMIT));
      StoreNode leader = cluster.leader();
      cluster.nodes().forEach(node -> awaitAlarm(node, "log_0-", "was emptied"));
      awaitTolerance(cluster, 0);
      String stopped = cluster.follower().node();
      cluster.stop(stopped);
      String running = cluster.follower().node();
      assertThatThrownBy(() -> cluster.start(stopped)).isInstanceOf(StoreStartException.class);

      get(leader.backup(root.resolve("backup.zip")), LIMIT);
      get(leader.snapshot(), LIMIT);
      replaceStopped(cluster, stopped);
      replace(cluster, running);
      replace(cluster, leader.node());

      awaitTolerance(cluster, 1);
      assertHeldOn(cluster.leader());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.properties", "log_inprogress_0"})
  void onlyVotersBackupHasTheGrantsSinceAFileWasEmptied(String file) throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(
            root, List.of(FreeMembers.named("n1")), StoreConfig::withEphemeralPort)) {
      StoreNode node = cluster.leader();
      client.open(node, TTL);

      rotate(root, file);

      awaitAlarm(node, file + " was emptied", "only voter");
      client.call(node, acquire("held", TTL, 1));
      Path backup = root.resolve("backup.zip");
      get(node.backup(backup), LIMIT);
      cluster.stopAll();
      StoreConfig next = StoreConfig.of("next", "n1", cluster.members(), root.resolve("next"));
      WithoutWait.restore(backup, next);
      try (StoreNode successor = SingleNodes.start(next)) {
        assertHeldOn(successor);
      }
    }
  }

  @Test
  void leadershipMovesOnlyOnceAMajorityHasItsOpenSegment() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      hold(cluster);
      StoreNode leader = cluster.leader();
      List<StoreNode> followers = cluster.nodes().stream().filter(node -> node != leader).toList();
      for (StoreNode node : followers) {
        delete(cluster.folder(node.node()), "log_inprogress_.*");
        awaitAlarm(node, "a leader change would stop it");
      }
      String first = followers.get(0).node();
      for (CompletionStage<?> change :
          List.of(leader.transferLeadership(first), leader.removeMember(leader.node()))) {
        assertThatThrownBy(() -> get(change, LIMIT))
            .hasMessageContaining("a leader change would stop");
      }

      replace(cluster, first);

      awaitUntil(() -> get(leader.transferLeadership(first), LIMIT));
      awaitUntil(() -> followers.get(1).status().failure().isPresent());
      assertHeldOn(leader);
    }
  }

  @Test
  void leaderCanBeRemovedWhileAllAreAffected() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      hold(cluster);
      delete(root, "CURRENT");
      cluster.nodes().forEach(node -> awaitAlarm(node, "CURRENT"));
      StoreNode follower = cluster.follower();

      get(follower.removeMember(cluster.leader().node()), LIMIT);

      assertHeldOn(follower);
    }
  }

  @Test
  void snapshotsPurgesInstallationsAndUnneededFilesCauseNoAlarm() throws Exception {
    try (RecordedLog log = RecordedLog.of("io.leasehold.store");
        StoreCluster cluster = StoreCluster.start(root)) {
      hold(cluster);
      String absent = cluster.follower().node();
      cluster.stop(absent);
      // Each term closes a segment, which a later snapshot purges.
      await()
          .atMost(LIMIT.multipliedBy(2))
          .until(() -> {
            get(cluster.leader().transferLeadership(cluster.follower().node()), LIMIT);
            for (StoreNode node : cluster.nodes()) {
              assertHeldOn(node);
              get(node.snapshot(), LIMIT);
            }
            return StoreLock.server(cluster.leader()).getRaftLog().getStartIndex() > 20;
          });
      delete(root, "OPTIONS.*");
      StoreNode leader = cluster.leader();
      cluster.awaitSameIndex(cluster.start(absent), leader);

      await()
          .during(Duration.ofSeconds(4))
          .atMost(LIMIT)
          .until(() ->
              log.linesWith(ALARM).stream().noneMatch(line -> line.contains(root.toString())));
      assertThat(log.linesWith("snapshot of the leader installed")).isNotEmpty();
      awaitTolerance(cluster, 1);
    }
  }
}
