package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The size and the purge of the log's segments, which determine Ratis' share of the heap. */
final class LogRetentionIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int SEGMENT_BYTES = 512 << 10;

  /** With this setting, segments have 8 MiB, as they had by default up to release 5. */
  private static final long LARGE_LOG_BYTES = 256 << 20;

  @TempDir Path root;

  private final Client client = new Client(1);
  private final List<Member> alone = List.of(FreeMembers.named("n1"));
  private int leases;

  @Test
  void defaultSegmentsAreSmallAndTakeALargerEntry() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root, alone, config -> config)) {
      client.open(cluster.leader(), TTL);
      for (int i = 0; i < 40; i++) {
        grant(cluster.leader(), 100);
      }
      assertThat(segments("n1"))
          .hasSizeGreaterThan(3)
          .allSatisfy(file -> assertThat(file.length()).isLessThanOrEqualTo(SEGMENT_BYTES));

      grant(cluster.leader(), 1_500);
      assertThat(segments("n1")).anyMatch(file -> file.length() > SEGMENT_BYTES);
      assertReplaysEveryLease(cluster);
    }
  }

  @Test
  void segmentsOfEightMegabytesAreReplayedAndLaterPurged() throws Exception {
    AtomicLong logBytes = new AtomicLong(LARGE_LOG_BYTES);
    try (StoreCluster cluster =
        StoreCluster.start(root, alone, config -> config.withSnapshotLogBytes(logBytes.get()))) {
      client.open(cluster.leader(), TTL);
      while (segments("n1").stream().filter(file -> file.length() > 7 << 20).count() < 2) {
        grant(cluster.leader(), 500);
      }
      List<File> large = segments("n1");
      assertThat(large).last().asString().contains("inprogress");

      logBytes.set(StoreConfig.of("test", "n1", alone, root).snapshotLogBytes());
      assertReplaysEveryLease(cluster);

      awaitUntil(
          "the large segments are purged",
          () -> {
            grantAndSnapshot(cluster.leader());
            return segments("n1").stream().allMatch(file -> file.length() <= SEGMENT_BYTES);
          });
    }
  }

  @Test
  void memberThatRestartsBehindThePurgedLogCatchesUpUnderLoad() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withSnapshotLogBytes(65_536))) {
      StoreNode leader = cluster.leader();
      client.open(leader, TTL);
      String stopped = cluster.follower().node();
      cluster.awaitSameIndex(cluster.node(stopped), leader);
      cluster.stop(stopped);
      long missing = leader.status().appliedIndex() + 2;
      AtomicBoolean loaded = new AtomicBoolean(true);
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> {
            while (loaded.get()) {
              grant(leader, 1);
            }
          });
      try {
        await("the entries that the member lacks are purged")
            .atMost(LIMIT.multipliedBy(2))
            .until(() -> firstIndex(segments(leader.node()).getFirst()) > missing);

        StoreNode back = cluster.start(stopped);

        // The member must reach the leader's index repeatedly, while the leader keeps purging.
        for (int purge = 0; purge < 3; purge++) {
          long index = leader.status().appliedIndex();
          await("the leader purges its log again")
              .atMost(LIMIT.multipliedBy(2))
              .until(() -> firstIndex(segments(leader.node()).getFirst()) > index);
          cluster.awaitSameIndex(back, leader);
        }
      } finally {
        loaded.set(false);
        get(load, LIMIT);
      }
      cluster.awaitSameIndex(cluster.node(stopped), leader);
      assertHasEveryLease(cluster.node(stopped));
    }
  }

  /** Grants leases in one entry, of about 500 bytes for each. */
  private void grant(StoreNode node, int count) {
    Command[] commands =
        IntStream.rangeClosed(leases + 1, leases + count)
            .mapToObj(number -> acquire(name(number), TTL, number))
            .toArray(Command[]::new);
    client.call(node, commands);
    leases += count;
  }

  private void grantAndSnapshot(StoreNode node) throws Exception {
    grant(node, 1);
    get(node.snapshot(), LIMIT);
  }

  private static String name(int number) {
    return number + "x".repeat(480);
  }

  /** Restarts the only member without its table, so that it must read its log. */
  private void assertReplaysEveryLease(StoreCluster cluster) throws Exception {
    cluster.stopAll();
    StoreCluster.delete(cluster.folder("n1").resolve("table"));
    cluster.startAll();
    assertHasEveryLease(cluster.leader());
  }

  private void assertHasEveryLease(StoreNode node) throws Exception {
    LeaseStore.Reading reading = get(node.readAt(client.call(node).index()), LIMIT);
    assertThat(IntStream.rangeClosed(1, leases))
        .noneMatch(number -> reading.find(name(number)).leases().isEmpty());
  }

  /** Returns a member's segments, oldest first. */
  private List<File> segments(String member) {
    File[] groups = root.resolve(member).resolve("raft").toFile().listFiles(File::isDirectory);
    assertThat(groups).hasSize(1);
    return Arrays.stream(new File(groups[0], "current").listFiles())
        .filter(file -> file.getName().startsWith("log_"))
        .sorted(Comparator.comparingLong(LogRetentionIT::firstIndex))
        .toList();
  }

  private static long firstIndex(File segment) {
    return Long.parseLong(segment.getName().replaceAll("log_(inprogress_)?|-.*", ""));
  }
}
