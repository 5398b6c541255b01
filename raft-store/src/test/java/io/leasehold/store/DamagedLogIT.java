package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.store.StoreCluster.Client;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that loses a part of the log after it has had it. */
final class DamagedLogIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int SECTOR_BYTES = 512;

  @TempDir Path root;
  private final Client client = new Client(1);

  /** Or it would elect, with a member that lags, a leader that grants again what is held. */
  @Test
  void aLostSectorIsNotTakenForATornEnd() throws Exception {
    // Without a handover at the end, whose term would close the segment.
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withCloseTimeout(Duration.ZERO))) {
      long last = grantMany(cluster.leader());
      Path note = cluster.folder("n1").resolve("node.applied");
      await("the note of the last grant")
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> ByteBuffer.wrap(Files.readAllBytes(note)).getLong() >= last);
      cluster.stop("n1");
      // After a crash the table has as little on disk.
      StoreCluster.delete(cluster.folder("n1").resolve("table"));
      loseASector(cluster.folder("n1"));

      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(StoreStartException.class)
          .hasMessageContaining("A lost disk");
    }
  }

  @Test
  void aLeaderThatCannotReadWhatAFollowerLacksLeavesThatToTheOthers() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, config -> config.withReadTimeout(LIMIT))) {
      // Ratis does not count the vote of a member with an empty log, and n2 will need it.
      get(cluster.node("n3").readAt(new Client(2).open(cluster.leader(), TTL).index()), LIMIT);
      cluster.stop("n3");
      long last = grantMany(cluster.leader());
      // Each term has a segment, and a start keeps only the newest ones in memory.
      for (String leader : List.of("n1", "n2", "n1", "n2", "n1", "n2")) {
        haveLead(cluster, leader);
      }
      cluster.stop("n1");
      StoreNode damaged = cluster.start("n1");
      haveLead(cluster, "n1");
      loseASector(cluster.folder("n1"));

      StoreNode behind = cluster.start("n3");

      assertThat(get(behind.readAt(last), LIMIT).find(name(1)).leases()).hasSize(1);
      Optional<String> failure = damaged.status().failure();
      assumeTrue(failure.isPresent(), "the segment was still in memory, or another member led");
      assertThat(failure).get().asString().contains("cannot read its log");
    }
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

  private void haveLead(StoreCluster cluster, String id) {
    await(id + " leads")
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> get(cluster.node(id).transferLeadership(id), LIMIT));
    client.call(cluster.node(id));
  }

  /** In each segment that has grants there. */
  private static void loseASector(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("raft"))) {
      for (Path file : files.filter(each -> each.toFile().getName().startsWith("log_")).toList()) {
        try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
          if (segment.length() >= 5 * SECTOR_BYTES) {
            segment.seek(4 * SECTOR_BYTES);
            segment.write(new byte[SECTOR_BYTES]);
          }
        }
      }
    }
  }
}
