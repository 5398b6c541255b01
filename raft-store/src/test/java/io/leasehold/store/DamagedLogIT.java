package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.patches.replication.LogAppenders;
import io.leasehold.testing.RecordedLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corruption of log entries that were already on disk. */
final class DamagedLogIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int SECTOR_BYTES = 512;

  @TempDir Path root;
  private final Client client = new Client(1);

  /** Otherwise this member and a lagging one could elect a leader that grants held leases again. */
  @Test
  void zeroedSectorIsNotMistakenForATornWrite() throws Exception {
    // Disables the leadership transfer on close, whose new term would close the segment.
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withCloseTimeout(Duration.ZERO))) {
      long last = grantMany(cluster.leader());
      Path appliedIndexFile = cluster.folder("n1").resolve("node.applied");
      await("the index of the last grant is saved")
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> ByteBuffer.wrap(Files.readAllBytes(appliedIndexFile)).getLong() >= last);
      cluster.stop("n1");
      // Simulates a crash before the table was flushed.
      StoreCluster.delete(cluster.folder("n1").resolve("table"));
      loseASector(cluster.folder("n1"));

      assertStartFails(() -> cluster.start("n1"), "A lost disk");
    }
  }

  @Test
  void leaderThatCannotReadItsLogStopsAndAnotherAddsTheMember() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      long last = grantAndEvict(cluster);
      zeroASector(largestClosedSegment(cluster.folder("n1")));
      Member fourth = FreeMembers.named("n4");
      List<Member> list = List.of(cluster.member("n2"), fourth);

      try (StoreNode joining =
          StoreNode.start(StoreConfig.of("test", "n4", list, root.resolve("n4")))) {
        await()
            .atMost(LIMIT)
            .ignoreExceptions()
            .untilAsserted(() -> get(cluster.node("n2").addMember(fourth), LIMIT));

        assertThat(get(joining.readAt(last), LIMIT).find(name(1)).leases()).hasSize(1);
        assertThat(cluster.node("n1").status().failure())
            .get()
            .asString()
            .contains("cannot read its log");
      }
    }
  }

  @Test
  void transientReadErrorDuringACatchUpIsRetried() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root);
        RecordedLog log = RecordedLog.of(LogAppenders.class)) {
      long last = grantAndEvict(cluster);
      StoreNode replaced = cluster.wipe("n3");
      Path segment = largestClosedSegment(cluster.folder("n1"));
      byte[] intact = Files.readAllBytes(segment);
      zeroASector(segment);

      CompletionStage<Void> added = cluster.node("n1").addMember(cluster.member("n3"));
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(10))
          .until(() -> !log.warningsWith("joining peer n3").isEmpty());
      Files.write(segment, intact, StandardOpenOption.WRITE);
      get(added, LIMIT);

      assertThat(replaced.status().appliedIndex()).isGreaterThan(last);
      cluster.stop("n2");
      assertThat(client.call(replaced).index()).isGreaterThan(last);
    }
  }

  @Test
  void additionOfANodeThatDiesEndsUnderLoad() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root);
        RecordedLog log = RecordedLog.of(LogAppenders.class)) {
      grantAndEvict(cluster);
      StoreNode leader = cluster.node("n1");
      Member joining = FreeMembers.named("n5");
      // Corrupt the leader's log, so that the addition cannot finish before the new node stops.
      Path segment = largestClosedSegment(cluster.folder("n1"));
      byte[] intact = Files.readAllBytes(segment);
      zeroASector(segment);
      CompletableFuture<Void> added;
      try (StoreNode node =
          StoreNode.start(
              StoreConfig.of(
                  "test", "n5", List.of(cluster.member("n1"), joining), root.resolve("n5")))) {
        added = leader.addMember(joining).toCompletableFuture();
        await()
            .atMost(LIMIT)
            .pollInterval(Duration.ofMillis(10))
            .until(() -> !log.warningsWith("joining peer " + node.node()).isEmpty());
      }
      Files.write(segment, intact, StandardOpenOption.WRITE);

      await()
          .atMost(LIMIT.multipliedBy(2))
          .until(() -> {
            client.call(leader);
            return added.isDone();
          });

      assertThatThrownBy(added::join).hasMessageContaining("cannot reach the new member");
      get(leader.removeMember("n3"), LIMIT);
    }
  }

  /** Leaves n1 leading, with the grants only on disk. Returns the index of the last grant. */
  private long grantAndEvict(StoreCluster cluster) {
    long last = grantMany(cluster.leader());
    // Evict the grants from the log cache by changing leaders. Each term starts a segment, and
    // Ratis caches only the newest segments that all members have.
    for (int term = 1; term <= 8; term++) {
      makeLeader(cluster, term % 2 == 0 ? "n1" : "n2");
    }
    return last;
  }

  private static Path largestClosedSegment(Path directory) throws IOException {
    return Collections.max(
        new FileTree(directory.resolve("raft")).findAll("log_\\d+-\\d+"),
        Comparator.comparingLong(file -> file.toFile().length()));
  }

  /** Returns the index of the last grant. */
  private long grantMany(StoreNode node) {
    long last = client.open(node, TTL).index();
    for (int i = 1; i <= 20; i++) {
      last = client.call(node, acquire(name(i), TTL, i)).index();
    }
    return last;
  }

  private static String name(int number) {
    return "x".repeat(400) + number;
  }

  private void makeLeader(StoreCluster cluster, String id) {
    await(id + " leads")
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> get(cluster.node(id).transferLeadership(id), LIMIT));
    client.call(cluster.node(id));
  }

  /** Zeroes one sector in each segment that is large enough to contain grants. */
  private static void loseASector(Path folder) throws IOException {
    for (Path file : new FileTree(folder.resolve("raft")).findAll("log_.*")) {
      if (Files.size(file) >= 5 * SECTOR_BYTES) {
        zeroASector(file);
      }
    }
  }

  private static void zeroASector(Path file) throws IOException {
    try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
      segment.seek(4 * SECTOR_BYTES);
      segment.write(new byte[SECTOR_BYTES]);
    }
  }
}
