package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.SavedCheckpoint;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.testing.ZipFixtures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data written by earlier releases still opens. {@link #writeNode} produced the fixtures: {@code
 * node-folder-1.zip} at 2b73c7e, {@code node-folder-2.zip} and {@code backup-1.zip} at b6c38a8.
 * {@link #writeCluster} produced {@code cluster-9e6e8d9.zip} and {@code backup-9e6e8d9.zip}, and
 * {@link #writeMovedCluster} produced the clusters and backups of the later releases. {@link
 * #writeCheckpoints} produced {@code node-folder-3.zip} and {@code backup-checkpoints.zip} for
 * release 16, and {@link #writeRestoredCluster} the cluster and backup of aadfe0c. Never change a
 * fixture; add one for each new format.
 */
final class OldFolderIT {

  private static final Duration TTL = Duration.ofHours(20);
  private static final Duration HOLDER_WAIT = Duration.ofMillis(1_500);
  private static final Client HOLDER = new Client(1);
  private static final Client WAITER = new Client(2);

  @TempDir Path root;

  private static StoreConfig config(Path folder) {
    return StoreConfig.of("fixture", "n1", FreeMembers.three().subList(0, 1), folder);
  }

  /** Writes a data directory with some leases in a snapshot and others only in the log. */
  static void writeNode(Path folder) throws Exception {
    try (StoreNode node = StoreNode.start(config(folder))) {
      HOLDER.open(node, TTL);
      WAITER.open(node, TTL);
      HOLDER.call(node, acquire("in the snapshot", TTL, 1), acquire("grüße", TTL, 2));
      WAITER.call(node, waiting("in the snapshot", 1));
      get(node.snapshot(), LIMIT);
      long token = granted(HOLDER.call(node, acquire("revoked", TTL, 3)).replies().getFirst());
      HOLDER.call(node, new Command.Revoke("revoked", token, "for a test", false));
      HOLDER.call(node, acquire("in the log", TTL, 4), acquire("released", TTL, 5));
      HOLDER.call(node, new Command.Leave("released", 5));
      WAITER.call(node, waiting("in the log", 2));
    }
  }

  /**
   * Writes the data directories of a three-member cluster and a backup. Values and combined entries
   * are in the snapshot and after it. The fixture has n1 and n2 only.
   */
  static void writeCluster(Path root, Path backup) throws Exception {
    try (StoreCluster cluster = StoreCluster.start("fixture", root, FreeMembers.three())) {
      fill(cluster, backup);
    }
  }

  /** Like {@link #writeCluster}, after growing from one member and moving to new addresses. */
  static void writeMovedCluster(Path root, Path backup) throws Exception {
    List<Member> first = FreeMembers.three();
    try (StoreNode n1 =
            StoreNode.start(
                StoreConfig.of("fixture", "n1", first.subList(0, 1), root.resolve("n1")));
        StoreNode n2 = StoreNode.start(StoreConfig.of("fixture", "n2", first, root.resolve("n2")));
        StoreNode n3 =
            StoreNode.start(StoreConfig.of("fixture", "n3", first, root.resolve("n3")))) {
      new Client(4).open(n1, TTL);
      get(n1.addMember(first.get(1)), LIMIT);
      get(n1.addMember(first.get(2)), LIMIT);
      new Client(5).open(n2, TTL);
      new Client(6).open(n3, TTL);
    }
    try (StoreCluster cluster = StoreCluster.start("fixture", root, FreeMembers.three())) {
      fill(cluster, backup);
    }
  }

  /**
   * Writes the data directory of a restored node, and its backup. Its checkpoints date from before
   * the restore, are in the snapshot, and are only in the log.
   */
  static void writeCheckpoints(Path scratch, Path folder, Path backup) throws Exception {
    Path first = scratch.resolve("first.zip");
    List<Member> alone = FreeMembers.three().subList(0, 1);
    try (StoreNode node =
        StoreNode.start(StoreConfig.of("first", "n1", alone, scratch.resolve("n1")))) {
      HOLDER.open(node, TTL);
      save(node, "restored", 1);
      get(node.backupConfirmed(first), LIMIT);
    }
    StoreConfig config = config(folder);
    var _ = StoreNode.restore(first, config, Optional.of(HOLDER_WAIT));
    try (StoreNode node = StoreNode.start(config)) {
      save(node, "in the snapshot", 2);
      save(node, "discarded", 3);
      get(node.snapshot(), LIMIT);
      save(node, "in the log", 4);
      HOLDER.call(node, new Command.DiscardCheckpoint("discarded", "for a test"));
      long token = granted(HOLDER.call(node, acquire("deleted", TTL, 5)).replies().getFirst());
      HOLDER.call(node, new Command.SaveCheckpoint("deleted", token, "text", false));
      HOLDER.call(node, new Command.DeleteCheckpoint("deleted", token));
      get(node.backupConfirmed(backup), LIMIT);
    }
  }

  /**
   * Like {@link #writeCluster}, for a restored cluster with checkpoints. Its log also has an entry
   * that closes two sessions.
   */
  static void writeRestoredCluster(Path scratch, Path root, Path backup) throws Exception {
    Path first = scratch.resolve("first.zip");
    try (StoreNode node = StoreNode.start(config(scratch.resolve("n1")))) {
      HOLDER.open(node, TTL);
      WAITER.open(node, TTL);
      awaitUntil(() -> StoreCluster.checkpoints(node).isGateOpen());
      save(node, "restored", 1);
      get(node.backupConfirmed(first), LIMIT);
    }
    try (var cluster = new StoreCluster("second", root, FreeMembers.three(), config -> config)) {
      for (Member member : cluster.members()) {
        var _ = StoreNode.restore(first, cluster.config(member.id()), Optional.of(HOLDER_WAIT));
      }
      cluster.startAll();
      StoreNode node = cluster.node("n1");
      save(node, "in the snapshot", 2);
      contend(node, "in the snapshot", 3);
      for (StoreNode each : cluster.nodes()) {
        cluster.awaitSameIndex(each, node);
        get(each.snapshot(), LIMIT);
      }
      save(node, "in the log", 4);
      contend(node, "in the log", 5);
      HOLDER.call(node, acquire("no value", TTL, 6));
      closeTogether(node, new Client(3), new Client(4));
      get(node.backupConfirmed(backup), LIMIT);
      cluster.awaitSameIndex(cluster.node("n2"), node);
    }
  }

  /** Frees two sessions' leases in one combined entry, and waits until the node has applied it. */
  private static void closeTogether(StoreNode node, Client one, Client other) throws Exception {
    granted(one.hold(node, "closed first", TTL).replies().getFirst());
    granted(other.hold(node, "closed second", TTL).replies().getFirst());
    var first = node.proposeCombined(one.batch(new Command.CloseSession()), 0, LIMIT);
    var second = node.proposeCombined(other.batch(new Command.CloseSession()), 0, Duration.ZERO);
    long index = get(first, LIMIT).index();
    assertThat(get(second, LIMIT).index()).isEqualTo(index);
    get(node.readAt(index), LIMIT);
  }

  private static void save(StoreNode node, String name, long id) {
    long token = granted(HOLDER.call(node, acquire(name, TTL, id)).replies().getFirst());
    HOLDER.call(
        node,
        new Command.SaveCheckpoint(name, token, "grüße " + name, false),
        new Command.Leave(name, id));
  }

  private static void fill(StoreCluster cluster, Path backup) throws Exception {
    StoreNode node = cluster.node("n1");
    HOLDER.open(node, TTL);
    WAITER.open(node, TTL);
    contend(node, "in the snapshot", 1);
    for (StoreNode each : cluster.nodes()) {
      cluster.awaitSameIndex(each, node);
      get(each.snapshot(), LIMIT);
    }
    contend(node, "in the log", 2);
    HOLDER.call(node, acquire("no value", TTL, 3));
    Client abandoned = new Client(3);
    abandoned.open(node, TTL);
    abandoned.call(node, new Command.AbandonSession());
    get(node.backupConfirmed(backup), LIMIT);
    cluster.awaitSameIndex(cluster.node("n2"), node);
  }

  /** Grants a lease and queues a waiter in one combined entry. */
  private static void contend(StoreNode node, String name, long id) throws Exception {
    var held = node.proposeCombined(HOLDER.batch(valued(name, "held " + name, id)), 0, LIMIT);
    var queued =
        node.proposeCombined(WAITER.batch(valued(name, "grüße " + name, id)), 0, Duration.ZERO);
    assertThat(get(held, LIMIT).index()).isEqualTo(get(queued, LIMIT).index());
  }

  private static Command.Acquire valued(String name, String value, long acquisitionId) {
    return new Command.Acquire(name, "owner", TTL.toNanos(), acquisitionId, true, false, value, "");
  }

  private static Command.Acquire waiting(String name, long acquisitionId) {
    return new Command.Acquire(name, "owner", TTL.toNanos(), acquisitionId, true, false);
  }

  private static long granted(Reply reply) {
    return ((Reply.Granted) reply).token();
  }

  @ParameterizedTest(name = "format {0}")
  @ValueSource(ints = {1, 2})
  void oldDataDirectoryIsReadByThisVersion(int format) throws Exception {
    Path folder = root.resolve("n1");
    unpack("node-folder-" + format + ".zip", folder);

    assertHoldsTheFixture(config(folder));
  }

  @Test
  void backupIsRestoredByThisVersion() throws Exception {
    StoreConfig config = restoredConfig();

    assertThat(WithoutWait.restore(copy("backup-1.zip"), config).cluster()).isEqualTo("fixture");
    assertHoldsTheFixture(config);
  }

  @Test
  void backupWithoutAReportIsVerifiedAndCounted() throws Exception {
    Path scratch = Files.createDirectory(root.resolve("scratch"));

    BackupFile.Verified backup = new BackupFile(copy("backup-1.zip")).verify(scratch);

    assertThat(backup.contents().cluster()).isEqualTo("fixture");
    assertThat(backup.leases()).isPositive();
    assertThat(backup.longestTtl()).isEqualTo(TTL);
    assertThat(backup.majorityConfirmed()).isEmpty();
    assertThat(scratch).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"9e6e8d9", "f9b15d6", "60ee112", "453f611", "9e58e06", "669351e", "0a41003"})
  void clusterWithValuesAndCombinedEntriesStartsWithoutOneMember(String release) throws Exception {
    unpack("cluster-" + release + ".zip", root);
    StoreCluster.delete(root.resolve("n2/table")); // n2 has to replay its snapshot and log
    List<Member> members = FreeMembers.three();

    try (StoreNode n1 = StoreNode.start(fixtureMember("n1", members));
        StoreNode n2 = StoreNode.start(fixtureMember("n2", members))) {
      // The older directories contain node.formats, which this release ignores.
      assertHoldsTheValues(n1, new Client(11));
      assertHoldsTheValues(n2, new Client(12));
      assertThat(StoreCluster.checkpoints(n1).isGateOpen()).isTrue();
      assertThat(StoreCluster.checkpoints(n2).isGateOpen()).isTrue();
      get(n1.removeMember("n3"), LIMIT);

      awaitAsserted(() -> {
        TableDigest first = get(n1.digestAt(n2.status().appliedIndex()), LIMIT);
        assertThat(get(n2.digestAt(first.index()), LIMIT)).isEqualTo(first);
      });
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"9e6e8d9", "f9b15d6", "60ee112", "453f611", "9e58e06", "669351e", "0a41003"})
  void flushedIndexOfAnEarlierReleaseRevealsALostLog(String release) throws Exception {
    unpack("cluster-" + release + ".zip", root);
    // Only node.flushed still knows of the entries after the snapshot.
    StoreCluster.delete(root.resolve("n1/table"));
    Files.delete(root.resolve("n1/node.applied"));
    Files.delete(new FileTree(root.resolve("n1")).find("log_inprogress_.*"));

    assertStartFails(
        () -> StoreNode.start(fixtureMember("n1", FreeMembers.three())).close(), "it had entry");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"9e6e8d9", "f9b15d6", "60ee112", "453f611", "9e58e06", "669351e", "0a41003"})
  void backupWithValuesIsRestored(String release) throws Exception {
    Path backup = copy("backup-" + release + ".zip");
    StoreConfig config = restoredConfig();

    BackupContents contents = WithoutWait.restore(backup, config);

    assertThat(BackupFile.report(backup))
        .contains(new BackupReport(contents.index(), 3, true, TTL));
    try (StoreNode node = SingleNodes.start(config)) {
      assertHoldsTheValues(node, new Client(11));
      assertThat(StoreCluster.checkpoints(node).isGateOpen()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dataDirectoryWithCheckpointsIsRead(boolean hasTable) throws Exception {
    StoreConfig config = config(root.resolve("n1"));
    unpack("node-folder-3.zip", config.folder());
    if (!hasTable) {
      StoreCluster.delete(root.resolve("n1/table")); // to replay the snapshot and the log
    }
    try (DataDirectory directory = DataDirectory.open(config)) {
      assertThat(directory.identity().isPastGate()).isTrue();
      assertThat(directory.identity().origin().holderWait()).isEqualTo(HOLDER_WAIT);
    }

    assertHoldsTheCheckpoints(config, false);
  }

  @Test
  void backupWithCheckpointsIsRestoredIntoADirectoryThatRelease15Rejects() throws Exception {
    StoreConfig config = restoredConfig();

    WithoutWait.restore(copy("backup-checkpoints.zip"), config);

    assertThat(root.resolve("n1/node.properties")).content().contains("format=3");
    assertHoldsTheCheckpoints(config, true);
  }

  @Test
  void restoredClusterWithCheckpointsStartsWithoutOneMember() throws Exception {
    unpack("cluster-aadfe0c.zip", root);
    StoreCluster.delete(root.resolve("n2/table")); // n2 has to replay its snapshot and log

    try (var cluster = new StoreCluster("second", root, FreeMembers.three(), config -> config)) {
      try (DataDirectory directory = DataDirectory.open(cluster.config("n1"))) {
        assertThat(directory.identity().origin().holderWait()).isEqualTo(HOLDER_WAIT);
      }
      StoreNode n1 = cluster.start("n1");
      StoreNode n2 = cluster.start("n2");

      assertHoldsTheValues(n1, new Client(11));
      assertHoldsTheValues(n2, new Client(12));
      assertHoldsTheCheckpoints(n1, false);
      assertHoldsTheCheckpoints(n2, false);
    }
  }

  @Test
  void backupOfARestoredClusterKeepsItsValuesAndCheckpoints() throws Exception {
    StoreConfig config = restoredConfig();

    WithoutWait.restore(copy("backup-aadfe0c.zip"), config);

    try (StoreNode node = SingleNodes.start(config)) {
      assertHoldsTheValues(node, new Client(11));
      assertHoldsTheCheckpoints(node, true);
    }
  }

  private static void assertHoldsTheCheckpoints(StoreConfig config, boolean restored)
      throws Exception {
    try (StoreNode node = SingleNodes.start(config)) {
      assertHoldsTheCheckpoints(node, restored);
    }
  }

  private static void assertHoldsTheCheckpoints(StoreNode node, boolean restored) throws Exception {
    assertThat(StoreCluster.checkpoints(node).checkpoints())
        .extracting(SavedCheckpoint::name, SavedCheckpoint::text, SavedCheckpoint::restored)
        .containsExactly(
            tuple("in the log", "grüße in the log", restored),
            tuple("in the snapshot", "grüße in the snapshot", restored),
            tuple("restored", "grüße restored", true));
  }

  private StoreConfig fixtureMember(String id, List<Member> members) {
    return StoreConfig.of("fixture", id, members, root.resolve(id));
  }

  private StoreConfig restoredConfig() {
    return StoreConfig.of("restored", "n1", FreeMembers.three().subList(0, 1), root.resolve("n1"));
  }

  private static void assertHoldsTheValues(StoreNode node, Client client) throws Exception {
    long index = client.open(node, TTL).index();
    List<HeldLease> held =
        get(node.readAt(index), LIMIT).all().leases().stream().map(LeaseReading::lease).toList();
    assertThat(held)
        .extracting(
            HeldLease::name,
            HeldLease::value,
            lease -> lease.holder().session(),
            lease -> lease.queue().stream().map(Waiter::value).toList())
        .containsExactly(
            tuple("in the log", "held in the log", HOLDER.id(), List.of("grüße in the log")),
            tuple(
                "in the snapshot",
                "held in the snapshot",
                HOLDER.id(),
                List.of("grüße in the snapshot")),
            tuple("no value", "", HOLDER.id(), List.of()));
    assertThat(granted(client.call(node, valued("new", "value", 1)).replies().getFirst()))
        .isGreaterThan(held.stream().mapToLong(HeldLease::token).max().orElseThrow());
    client.call(node, new Command.Leave("new", 1));
  }

  private Path copy(String name) throws IOException {
    try (InputStream resource = OldFolderIT.class.getResourceAsStream(name)) {
      Files.copy(resource, root.resolve(name));
    }
    return root.resolve(name);
  }

  private static void assertHoldsTheFixture(StoreConfig config) throws Exception {
    for (int start = 1; start <= 2; start++) {
      try (StoreNode node = SingleNodes.start(config)) {
        Client client = new Client(10 + start);
        long index = client.open(node, TTL).index();
        List<LeaseReading> held = get(node.readAt(index), LIMIT).all().leases();
        assertThat(held)
            .extracting(each -> each.lease().name())
            .containsExactly("grüße", "in the log", "in the snapshot", "revoked");
        assertThat(held)
            .allSatisfy(each -> {
              assertThat(each.lease().holder().session()).isEqualTo(HOLDER.id());
              assertThat(each.remainingNanos()).isPositive();
            });
        assertThat(held)
            .extracting(each -> each.lease().queue().size())
            .containsExactly(0, 1, 1, 0);
        assertThat(held)
            .extracting(each -> each.lease().isRevoked())
            .containsExactly(false, false, false, true);
        long greatest = held.stream().mapToLong(each -> each.lease().token()).max().orElseThrow();
        assertThat(granted(client.call(node, acquire("new " + start, TTL, 1)).replies().getFirst()))
            .isGreaterThan(greatest);
        client.call(node, new Command.Leave("new " + start, 1));
        assertThat(StoreCluster.checkpoints(node).isGateOpen()).isTrue();
        get(node.snapshot(), LIMIT);
      }
    }
  }

  private static void unpack(String name, Path folder) throws IOException {
    ZipFixtures.unpack(OldFolderIT.class, name, folder);
  }
}
