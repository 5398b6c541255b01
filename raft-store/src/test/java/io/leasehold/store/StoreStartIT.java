package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.ProposeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Start failures, whose messages must give a remedy, and closing a node. */
final class StoreStartIT {

  @TempDir Path root;
  private final List<Member> members = FreeMembers.three();

  @Test
  void directoryInUseIsRejected() {
    try (StoreNode running = StoreNode.start(config("c", "n1"))) {
      assertThat(running.node()).isEqualTo("n1");

      assertStartFails(() -> StoreNode.start(config("c", "n1")), "is in use by another node");
    }
  }

  @Test
  void directoryOfAnotherNodeIsRejected() {
    StoreNode.start(config("c", "n1")).close();

    assertStartFails(
        () -> StoreNode.start(at("c", "n2", folder("n1"))),
        "belongs to node 'n1' and not to 'n2': check that the right volume");
  }

  /** The node has not voted or acknowledged an entry yet. */
  @Test
  void memberListCanBeCorrectedBeforeTheBootstrap() throws IOException {
    StoreNode.start(config("c", "n1")).close();
    String before = Files.readString(folder("n1").resolve("node.properties"));
    List<Member> others = List.of(members.get(0), members.get(1), new Member("n7", "127.0.0.1", 1));

    StoreNode.start(StoreConfig.of("c", "n1", others, folder("n1"))).close();

    assertThat(folder("n1").resolve("node.properties")).content().isNotEqualTo(before);
    SingleNodes.start(alone("c", others)).close();
    try (StoreNode alone = StoreNode.start(alone("c", members))) {
      assertThat(alone.status().waitsFor())
          .as("the node stays in its bootstrapped group")
          .isEmpty();
    }
  }

  private StoreConfig alone(String cluster) {
    return alone(cluster, members);
  }

  private StoreConfig alone(String cluster, List<Member> of) {
    return StoreConfig.of(cluster, "n1", of.subList(0, 1), folder("alone"));
  }

  @Test
  void directoryOfAnotherClusterIsRejected() {
    StoreNode.start(config("c", "n1")).close();

    assertStartFails(
        () -> StoreNode.start(config("d", "n1")), "belongs to cluster 'c' and not to 'd'");
  }

  @Test
  void directoryOfANewerVersionIsRejected() throws IOException {
    StoreNode.start(config("c", "n1")).close();
    Path identity = folder("n1").resolve("node.properties");
    Files.writeString(identity, Files.readString(identity).replaceFirst("format=.", "format=4"));

    assertStartFails(
        () -> StoreNode.start(config("c", "n1")), "has format '4' and this version reads 3");
  }

  /** No prefix of the file can be trusted, especially not as evidence that the node never voted. */
  @Test
  void truncatedIdentityFileIsReportedAsDamaged() throws IOException {
    StoreNode.start(config("c", "n1")).close();
    Path identity = folder("n1").resolve("node.properties");
    byte[] whole = Files.readAllBytes(identity);

    for (int length = 0; length < whole.length - 1; length++) {
      Files.write(identity, Arrays.copyOf(whole, length));

      assertThatThrownBy(() -> StoreNode.start(config("c", "n1")))
          .as("%d bytes of %d", length, whole.length)
          .isInstanceOf(StoreStartException.class)
          .hasMessageContaining("node.properties is damaged");
    }
    Files.write(identity, whole);
    StoreNode.start(config("c", "n1")).close();
  }

  @Test
  void identityFileWithInvalidUtf8IsReportedAsDamaged() throws IOException {
    StoreNode.start(config("c", "n1")).close();
    Files.write(folder("n1").resolve("node.properties"), new byte[] {'a', '=', (byte) 0xff});

    assertStartFails(() -> StoreNode.start(config("c", "n1")), "node.properties is damaged");
  }

  @Test
  void directoryWithUnrelatedFilesIsRejected() throws IOException {
    Files.createDirectories(folder("n1"));
    Files.writeString(folder("n1").resolve("letter.txt"), "dear");

    assertStartFails(
        () -> StoreNode.start(config("c", "n1")), "is not empty and does not belong to a node");
  }

  @Test
  void hiddenAndSystemEntriesAreIgnoredAndKept() throws Exception {
    for (String name : List.of("alone", "restored")) {
      Files.createDirectories(folder(name).resolve("lost+found"));
      Files.createFile(folder(name).resolve(".gitkeep"));
    }
    Path backup = root.resolve("backup.zip");
    try (StoreNode node = SingleNodes.start(alone("c"))) {
      new Client(1).open(node, Duration.ofMinutes(1));
      StoreCluster.get(node.backup(backup), StoreCluster.LIMIT);
    }
    StoreConfig restored = at("d", "n1", folder("restored"));
    byte[] bytes = Files.readAllBytes(backup);
    Arrays.fill(bytes, bytes.length / 2, bytes.length / 2 + 200, (byte) 0);
    Path corrupt = Files.write(root.resolve("corrupt.zip"), bytes);

    assertThatThrownBy(() -> StoreNode.restore(corrupt, restored))
        .isInstanceOf(StoreStartException.class);
    StoreNode.restore(backup, restored);

    assertThat(folder("restored").resolve("lost+found")).isDirectory();
    assertThat(folder("restored").resolve(".gitkeep")).exists();
  }

  @Test
  void inaccessibleRaftStateIsNotReportedAsLost() throws IOException {
    SingleNodes.start(alone("c")).close();
    Path current = new FileTree(folder("alone")).find("current");
    Files.move(current, root.resolve("unmounted"));
    Files.createSymbolicLink(current, root.resolve("volume"));

    assertThatThrownBy(() -> StoreNode.start(alone("c")))
        .hasMessageContaining(current.toString())
        .hasMessageNotContainingAny("empty", "delete");

    Files.move(root.resolve("unmounted"), root.resolve("volume"));
    StoreNode.start(alone("c")).close();
  }

  @Test
  void hostThatGrpcTakesForASocketFileIsRejectedByName() {
    assertThatThrownBy(() -> StoreNode.start(alone("c", List.of(new Member("n1", "unix", 7_101)))))
        .hasMessageContaining("n1=unix:7101 as a Unix domain socket");
  }

  @Test
  void directoryThatCannotBeCreatedIsRejected() throws IOException {
    Files.writeString(root.resolve("file"), "not a folder");

    assertStartFails(
        () -> StoreNode.start(at("c", "n1", root.resolve("file/under"))),
        "cannot be written",
        "ReadWritePaths=");
  }

  @Test
  void directoryWithoutItsVoteFileIsRejected() throws IOException {
    SingleNodes.start(alone("c")).close();
    Path raft = folder("alone").resolve("raft");
    Path meta;
    try (Stream<Path> all = Files.walk(raft)) {
      meta = all.filter(file -> file.endsWith("raft-meta")).findFirst().orElseThrow();
    }
    Files.delete(meta);

    assertStartFails(() -> StoreNode.start(alone("c")), "has lost its Raft state");
  }

  @Test
  void corruptTableIsRejected() throws IOException {
    SingleNodes.start(alone("c")).close();
    Files.writeString(folder("alone").resolve("table/CURRENT"), "garbage");

    assertStartFails(() -> StoreNode.start(alone("c")), "cannot use its table");
  }

  @Test
  void corruptTableIsRebuiltAfterDeletionUnlessTheSnapshotIsMissing() throws Exception {
    StoreConfig alone = alone("c1").withSnapshotLogBytes(4_096);
    fillAndPurge(alone);
    Path table = folder("alone").resolve("table");
    Files.delete(table.resolve("CURRENT"));

    assertThatThrownBy(() -> StoreNode.start(alone))
        .isInstanceOf(StoreStartException.class)
        .hasMessage(
            "node n1 cannot use its table (the table in %s is missing the file CURRENT): the table can be rebuilt from a verified snapshot and the log: stop this node, rename %s to table.damaged, and start the node again"
                .formatted(table, table));

    StoreCluster.delete(table);
    try (StoreNode node = SingleNodes.start(alone)) {
      BatchReply opened = new Client(9).open(node, Duration.ofMinutes(1));
      assertThat(StoreCluster.get(node.readAt(opened.index()), StoreCluster.LIMIT).all().leases())
          .hasSize(75);
    }

    StoreCluster.delete(new FileTree(folder("alone")).find("sm"));
    assertStartFails(
        () -> StoreNode.start(alone), "has lost its snapshots, and its log only begins at entry ");
  }

  /** Restarts the node several times, because only closed log segments are purged. */
  private static void fillAndPurge(StoreConfig config) throws Exception {
    for (int run = 0; run < 3; run++) {
      try (StoreNode node = SingleNodes.start(config)) {
        Client client = new Client(run + 1);
        client.open(node, Duration.ofMinutes(1));
        for (int i = 1; i <= 25; i++) {
          client.call(node, StoreCluster.acquire("l-" + run + "-" + i, Duration.ofMinutes(1), i));
        }
        StoreCluster.get(node.snapshot(), StoreCluster.LIMIT);
      }
    }
  }

  @Test
  void tornLogIsRepairedButCorruptLogIsRejected() throws IOException {
    StoreConfig alone = alone("c1");
    try (StoreNode node = SingleNodes.start(alone)) {
      new Client(1).open(node, Duration.ofMinutes(1));
    }
    Path segment = new FileTree(folder("alone")).find("log_inprogress_.*");
    byte[] whole = Files.readAllBytes(segment);
    byte[] half = Arrays.copyOf(whole, whole.length + 4_096);
    // A 4,000-byte entry of which only the first sector was written.
    half[whole.length] = (byte) 0xa0;
    half[whole.length + 1] = 0x1f;
    half[whole.length + 2] = 1;
    Files.write(segment, half);

    try (StoreNode node = StoreNode.start(alone)) {
      assertThat(new Client(2).open(node, Duration.ofMinutes(1)).status())
          .isEqualTo(BatchReply.Status.APPLIED);
    }

    byte[] corrupt = Files.readAllBytes(new FileTree(folder("alone")).find("log_inprogress_.*"));
    corrupt[20] ^= 1;
    Files.write(new FileTree(folder("alone")).find("log_inprogress_.*"), corrupt);
    assertStartFails(() -> StoreNode.start(alone), "corrupt", "the only voter, so recover");

    corrupt[20] ^= 1;
    Files.write(new FileTree(folder("alone")).find("log_inprogress_.*"), corrupt);
    StoreNode.start(alone).close(); // the failed start has left nothing open
  }

  /** Ratis' own writer, which earlier releases use, can leave an empty vote file. */
  @Test
  void emptyVoteFileIsRebuiltOnlyIfItsTermWasRecorded() throws Exception {
    StoreConfig alone = alone("c1");
    long term;
    try (StoreNode node = SingleNodes.start(alone)) {
      new Client(1).open(node, Duration.ofMinutes(1));
      Files.write(new FileTree(folder("alone")).find("raft-meta"), new byte[0]);
      awaitUntil("the empty vote file is detected", () -> node.status().failure().isPresent());
      assertThat(node.status().failure().orElseThrow())
          .contains("this member cannot write its vote", "start this node again");
      term = node.status().term();
    }
    try (StoreNode node = StoreNode.start(alone)) {
      assertThat(new Client(2).open(node, Duration.ofMinutes(1)).status())
          .isEqualTo(BatchReply.Status.APPLIED);
      assertThat(node.status().term()).isGreaterThan(term);
    }
    // The node has voted again since the term was recorded.
    Files.write(new FileTree(folder("alone")).find("raft-meta"), new byte[0]);

    for (int i = 0; i < 2; i++) {
      assertStartFails(() -> StoreNode.start(alone), "has lost its vote");
    }
  }

  @Test
  void portInUseFailsTheStartAndLeavesTheDirectoryUnlocked() throws IOException {
    int port = members.getFirst().port();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
      assertStartFails(
          () -> StoreNode.start(config("c", "n1")),
          "cannot listen on 127.0.0.1 port " + taken.getLocalPort());
    }

    StoreNode.start(config("c", "n1")).close();
  }

  @Test
  void nodeOfAnotherClusterAtAMembersAddressDoesNotJoin() {
    try (StoreCluster cluster = StoreCluster.start("c", root, members)) {
      cluster.leader();
      cluster.stop("n3");
      try (StoreNode foreign = StoreNode.start(at("d", "n3", folder("stranger")))) {
        new Client(1).open(cluster.follower(), Duration.ofMinutes(1));

        awaitUntil(
            "the foreign node detects the cluster mismatch",
            () -> foreign.status().waitsFor().orElse("").contains("another cluster"));
        assertThat(foreign.status().leader()).isEmpty();
        assertThat(foreign.status().appliedIndex()).isLessThanOrEqualTo(0);
      }
    }
  }

  @Test
  void closedNodeRejectsBatches() {
    StoreNode node = StoreNode.start(config("c", "n1"));
    node.close();

    assertThatThrownBy(
            () -> StoreCluster.get(node.propose(new Client(1).batch(), 0), StoreCluster.LIMIT))
        .cause()
        .isInstanceOf(ProposeException.class)
        .hasMessage("the node is closed");
    assertThat(node.status().failure()).contains("the node is closed");
  }

  private Path folder(String id) {
    return root.resolve(id);
  }

  private StoreConfig config(String cluster, String id) {
    return at(cluster, id, folder(id));
  }

  private StoreConfig at(String cluster, String id, Path folder) {
    return StoreConfig.of(cluster, id, members, folder);
  }
}
