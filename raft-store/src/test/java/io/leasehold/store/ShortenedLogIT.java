package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.files.IndexRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose log has lost acknowledged entries does not start, and so cannot vote. */
final class ShortenedLogIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final String OPEN_SEGMENT = "log_inprogress_.*";
  private static final List<Member> MEMBERS = List.of(FreeMembers.named("n1"));

  @TempDir static Path crashed;
  @TempDir Path root;
  private FileTree data;

  /** Leaves a snapshot, and after it one closed and one open segment with a grant each. */
  @BeforeAll
  static void crash() throws Exception {
    for (int run = 1; run <= 2; run++) {
      try (StoreNode node = start(crashed)) {
        Client client = new Client(run);
        client.open(node, TTL);
        if (run == 1) {
          get(node.snapshot(), LIMIT);
        }
        client.call(node, acquire("lease-" + run, TTL, 1));
      }
    }
    forgetAppliedEntries(crashed);
  }

  /** After a crash, the table and the applied index lag behind the acknowledged entries. */
  private static void forgetAppliedEntries(Path folder) throws IOException {
    StoreCluster.delete(folder.resolve("table"));
    Files.deleteIfExists(folder.resolve("node.applied"));
  }

  private static StoreNode start(Path folder) {
    return SingleNodes.start(StoreConfig.of("test", "n1", MEMBERS, folder));
  }

  @BeforeEach
  void copy() throws IOException {
    data = new FileTree(crashed).copyTo(root.resolve("data"));
  }

  @Test
  void deletedOpenSegmentFailsTheStart() throws IOException {
    Files.delete(data.find(OPEN_SEGMENT));
    assertRejected();
  }

  @Test
  void snapshotWithoutItsLogFailsTheStart() throws IOException {
    Files.delete(data.find(OPEN_SEGMENT));
    Files.delete(data.find("log_0-.*"));
    assertRejected();
  }

  @Test
  void deletedSegmentAfterTheSnapshotFailsTheStart() throws IOException {
    Files.delete(data.find("log_0-.*"));
    assertRejected();
  }

  @Test
  void truncatedLastEntryFailsTheStart() throws IOException {
    byte[] segment = Files.readAllBytes(data.find(OPEN_SEGMENT));
    Files.write(data.find(OPEN_SEGMENT), Arrays.copyOf(segment, segment.length - 10));
    assertRejected();
  }

  private void assertRejected() throws IOException {
    Map<Path, Integer> before = data.hashes();
    assertStartFails(
        () -> start(data.root()).close(), "is missing or corrupt", "keep the data directory");
    assertThat(data.hashes()).isEqualTo(before);
  }

  @Test
  void everyEntryIsRecordedBeforeItIsAcknowledged() throws IOException {
    try (StoreNode node = start(data.root())) {
      Client client = new Client(3);
      client.open(node, TTL);
      for (int i = 0; i < 50; i++) {
        long acknowledged = client.call(node).index();
        assertThat(flushedIndex(data.root())).isGreaterThanOrEqualTo(acknowledged);
      }
      assertThat(IndexRecord.read(data.root().resolve("node.flushed"), 1))
          .isEqualTo(node.status().term());
    }
  }

  @Test
  void truncationByANewLeaderIsNotALoss() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withCloseTimeout(Duration.ZERO))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      cluster.nodes().forEach(node -> cluster.awaitSameIndex(node, cluster.leader()));
      cluster.stopAll();
      // Let n1 and n2 append more, then roll n2 back: n1's extra entries were never committed.
      FileTree earlier = new FileTree(cluster.folder("n2")).copyTo(root.resolve("earlier"));
      cluster.start("n1");
      cluster.start("n2");
      for (int i = 0; i < 50; i++) {
        client.call(cluster.node("n1"));
      }
      long term = cluster.leader().status().term();
      cluster.stopAll();
      long uncommitted = flushedIndex(cluster.folder("n1"));
      forgetAppliedEntries(cluster.folder("n1"));
      byte[] vote = Files.readAllBytes(new FileTree(cluster.folder("n2")).find("raft-meta"));
      StoreCluster.delete(cluster.folder("n2"));
      Files.write(earlier.copyTo(cluster.folder("n2")).find("raft-meta"), vote);
      cluster.start("n2");
      cluster.start("n3");
      long committed = client.call(cluster.leader()).index();
      assertThat(cluster.leader().status().term()).isGreaterThan(term);

      cluster.awaitSameIndex(cluster.start("n1"), cluster.leader());
      cluster.stop("n1");

      assertThat(flushedIndex(cluster.folder("n1"))).isBetween(committed, uncommitted - 1);
      assertThat(cluster.start("n1").status().failure()).isEmpty();
    }
  }

  private static long flushedIndex(Path folder) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(folder.resolve("node.flushed"))).getLong();
  }
}
