package io.leasehold.store;

import static io.leasehold.store.StoppedCluster.TTL;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitPresent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bit flips in a table file of a running member. */
final class DamagedTableIT {

  @TempDir Path root;
  private final Client client = new Client(1);
  private StoreConfig config;
  @AutoClose private StoreNode node;
  private int leases;

  @BeforeEach
  void start() throws Exception {
    config = StoreConfig.of("test", "n1", List.of(FreeMembers.named("n1")), root.resolve("n1"));
    node = SingleNodes.start(config);
    client.open(node, TTL);
    grant();
    get(node.snapshot(), LIMIT);
  }

  @Test
  void backupReportsDamageThatTheSnapshotSharesAndRecoveryWorks() throws Exception {
    damageNewestFile();

    assertThatThrownBy(this::backup).hasMessageContaining("checksum mismatch");

    assertThat(warning()).contains("recover").doesNotContain("rebuilt");
    node.close();
    StoreConfig next = StoreConfig.of("next", "n1", config.members(), root.resolve("next"));
    assertThat(StoreNode.recover(config.folder(), next).leases()).isEqualTo(leases);
  }

  @Test
  void comparisonReportsDamageAndTheIntactSnapshotIsKeptForTheRebuild() throws Exception {
    grant();
    backup(); // writes a table file that the snapshot lacks
    damageNewestFile();

    assertThatThrownBy(() -> get(node.digestAt(node.appliedIndex()), LIMIT))
        .hasMessageContaining("checksum mismatch");

    assertThat(warning()).contains("the table can be rebuilt");
    assertThatThrownBy(() -> get(node.snapshot(), LIMIT)).hasMessageContaining("is damaged");
    assertThat(node.status().failure()).isEmpty();
    node.close();
    Files.move(root.resolve("n1/table"), root.resolve("n1/table.damaged"));
    node = SingleNodes.start(config);
    assertThat(StoppedCluster.leasesAt(node, client.call(node).index())).hasSize(leases);
    backup();
  }

  @Test
  void backupThatFailsForAnotherReasonIsNoDamage() throws Exception {
    Path underAFile = Files.createFile(root.resolve("file")).resolve("backup.zip");

    assertThatThrownBy(() -> get(node.backupConfirmed(underAFile), LIMIT))
        .hasMessageContaining("no backup was written");

    long index = grant();
    assertThat(get(node.snapshot(), LIMIT)).isGreaterThanOrEqualTo(index);
    assertThat(node.status().warning().orElse("")).doesNotContain("damaged");
    assertThat(node.failureTolerance()).isZero();
  }

  @Test
  void noMemberCountsAVoterWithADamagedTableUntilItIsRebuilt() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root.resolve("three"))) {
      StoreNode voter = cluster.follower();
      Client own = new Client(2);
      get(voter.readAt(own.hold(voter, "saved", TTL).index()), LIMIT);
      get(voter.backupConfirmed(root.resolve("first.zip")), LIMIT); // writes a table file
      get(voter.readAt(own.call(voter, acquire("later", TTL, 2)).index()), LIMIT);
      awaitTolerance(cluster, 1);
      Path table = cluster.folder(voter.node()).resolve("table");

      damageNewestFileIn(table);
      assertThatThrownBy(() -> get(voter.digestAt(voter.appliedIndex()), LIMIT))
          .hasMessageContaining("checksum mismatch");

      awaitTolerance(cluster, 0);
      assertThat(voter.status().failure()).isEmpty();
      cluster.stop(voter.node());
      Files.move(table, table.resolveSibling("table.damaged"));
      cluster.start(voter.node());
      awaitTolerance(cluster, 1);
    }
  }

  private static void awaitTolerance(StoreCluster cluster, int expected) {
    awaitAsserted(() ->
        assertThat(cluster.nodes()).extracting(StoreNode::failureTolerance).containsOnly(expected));
  }

  private long grant() {
    leases++;
    return client.call(node, acquire("held-" + leases, TTL, leases)).index();
  }

  private void backup() throws Exception {
    get(node.backupConfirmed(root.resolve(leases + ".zip")), LIMIT);
  }

  private void damageNewestFile() throws Exception {
    grant(); // so that opening a view needs no row from the file
    damageNewestFileIn(root.resolve("n1/table"));
  }

  private static void damageNewestFileIn(Path table) throws Exception {
    Path file = new FileTree(table).find(".*\\.sst");
    byte[] bytes = Files.readAllBytes(file);
    bytes[3] ^= 1;
    Files.write(file, bytes, StandardOpenOption.WRITE);
  }

  private String warning() {
    return awaitPresent(() -> node.status().warning().filter(text -> text.contains("is damaged")));
  }
}
