package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.store.StoreCluster.token;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.table.RocksLeaseTable;
import io.leasehold.store.member.storage.table.TableReader;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.ProposeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backing up a cluster to a file, and restoring a new cluster from that file. */
final class BackupIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir static Path sharedRoot;
  private static Path file;
  private static List<Member> members;
  private static long lastTokenOfOldCluster;
  private static long heldToken;

  @TempDir Path root;

  @BeforeAll
  static void backUp() throws Exception {
    file = sharedRoot.resolve("leases.zip");
    try (StoreCluster old = StoreCluster.start(sharedRoot.resolve("old"))) {
      members = old.members();
      Client client = new Client(1);
      heldToken = token(client.hold(old.leader(), "held", TTL));
      long index = client.call(old.leader(), acquire("too", TTL, 2)).index();
      StoreNode follower = old.follower();
      get(follower.readAt(index), LIMIT);

      assertThat(get(follower.backup(file), LIMIT)).isGreaterThanOrEqualTo(index);

      lastTokenOfOldCluster = token(client.call(old.leader(), acquire("later", TTL, 3)));
    }
  }

  private StoreConfig config(String id) {
    return StoreConfig.of("new", id, members, root.resolve("new").resolve(id));
  }

  @Test
  void restoredClusterKeepsTheLeasesAndIssuesGreaterTokens() throws Exception {
    members.forEach(member -> WithoutWait.restore(file, config(member.id())));

    try (StoreCluster cluster = StoreCluster.start("new", root.resolve("new"), members)) {
      StoreNode leader = cluster.leader();
      Client client = new Client(7);
      long index = client.open(leader, TTL).index();
      for (StoreNode node : cluster.nodes()) {
        List<LeaseReading> held = get(node.readAt(index), LIMIT).all().leases();
        assertThat(held).extracting(each -> each.lease().name()).containsExactly("held", "too");
        assertThat(held).extracting(each -> each.lease().token()).contains(heldToken);
        assertThat(held).allMatch(each -> each.remainingNanos() > TTL.toNanos() * 9 / 10);
      }
      assertThat(token(client.call(leader, acquire("later", TTL, 1))))
          .isGreaterThan(lastTokenOfOldCluster);
      cluster.stopAll();
      cluster.startAll();
      assertThat(client.call(cluster.leader(), acquire("held", TTL, 2)).replies().getFirst())
          .isInstanceOf(Reply.HeldByOther.class);
      for (StoreNode node : cluster.nodes()) {
        assertThat(new StoreInternals(node).restoredToken())
            .isBetween(heldToken, lastTokenOfOldCluster);
      }
    }
  }

  @Test
  void membersRestoredFromDifferentBackupsDoNotFormACluster() throws Exception {
    Path other = root.resolve("other.zip");
    StoreConfig alone =
        StoreConfig.of("single", "n1", members.subList(0, 1), root.resolve("single"));
    WithoutWait.restore(file, alone);
    try (StoreNode node = SingleNodes.start(alone)) {
      get(node.backup(other), LIMIT);
    }
    WithoutWait.restore(file, config("n1"));
    WithoutWait.restore(file, config("n2"));
    WithoutWait.restore(other, config("n3"));

    try (StoreCluster cluster = StoreCluster.start("new", root.resolve("new"), members)) {
      await("the members report the backup mismatch")
          .atMost(LIMIT)
          .untilAsserted(() -> {
            assertThat(cluster.node("n1").status().waitsFor()).get().asString().endsWith("n3");
            assertThat(cluster.node("n3").status().waitsFor())
                .get()
                .asString()
                .contains("the same backup")
                .endsWith("n1, n2");
          });
    }
  }

  /** The second restore discards the entries that the member has acknowledged since the first. */
  @Test
  void memberRestoredTwiceMustBeAddedAgain() throws Exception {
    members.forEach(member -> WithoutWait.restore(file, config(member.id())));
    try (StoreCluster cluster = StoreCluster.start("new", root.resolve("new"), members)) {
      Client client = new Client(7);
      client.open(cluster.leader(), TTL);
      StoreNode leader = cluster.leader();
      String again = cluster.follower().node();
      cluster.stop(again);
      client.call(leader, acquire("new", TTL, 1));
      StoreCluster.delete(config(again).folder());
      WithoutWait.restore(file, config(again));

      StoreNode node = cluster.start(again);

      awaitUntil(
          "the node waits to be added",
          () -> node.status().waitsFor().orElse("").contains("members add " + again));
      get(leader.addMember(cluster.member(again)), LIMIT);
      assertThat(get(node.readAt(leader.status().appliedIndex()), LIMIT).all().leases()).hasSize(3);
    }
  }

  @Test
  void restoreUnderTheOriginalClusterNameIsRejected() {
    assertStartFails(
        () ->
            WithoutWait.restore(file, StoreConfig.of("test", "n1", members, root.resolve("again"))),
        "is a backup of cluster test",
        "give the new cluster another name");
  }

  @Test
  void restoreIntoANonEmptyDirectoryIsRejected() throws IOException {
    WithoutWait.restore(file, config("n1"));
    assertStartFails(() -> WithoutWait.restore(file, config("n1")), "is not empty");
  }

  @Test
  void existingBackupIsNeverOverwritten() throws Exception {
    byte[] before = Files.readAllBytes(file);
    try (StoreCluster old = StoreCluster.start(root.resolve("another"))) {
      old.leader();
      assertThatThrownBy(() -> get(old.leader().backup(file), LIMIT))
          .hasCauseInstanceOf(ProposeException.class)
          .hasMessageContaining("already exists");
    }
    assertThat(file).hasBinaryContent(before);
  }

  @Test
  void corruptBackupIsRejectedAndLeavesTheTargetEmpty() throws IOException {
    Path undamaged = root.resolve("undamaged");
    WithoutWait.restore(file, StoreConfig.of("new", "n1", members, undamaged));
    byte[] whole = Files.readAllBytes(file);
    int refused = 0;
    for (int at = 0; at < whole.length; at += 97) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 4;
      Path copy = Files.write(root.resolve("damaged.zip"), damaged);
      Path folder = root.resolve("damaged-" + at);
      try {
        WithoutWait.restore(copy, StoreConfig.of("new", "n1", members, folder));
        assertThat(digest(folder)).isEqualTo(digest(undamaged));
      } catch (StoreStartException e) {
        refused++;
        assertThat(e).hasMessageNotContaining("null");
        assertThat(folder.resolve("node.properties")).doesNotExist();
        // Succeeds only if the failed restore left the directory empty.
        WithoutWait.restore(file, StoreConfig.of("new", "n1", members, folder));
      }
    }
    // Only unused bytes, such as the timestamp of a zip entry, have no checksum.
    assertThat(refused).isGreaterThan(whole.length / 97 / 2);
  }

  private static TableDigest digest(Path folder) {
    try (RocksLeaseTable table = RocksLeaseTable.open(folder.resolve("table"));
        TableReader reader = table.reader()) {
      return reader.digest();
    }
  }
}
