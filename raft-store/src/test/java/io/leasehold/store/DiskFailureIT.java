package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertStartFails;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Event;
import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose disk fails stops and reports the cause, and the others keep serving. */
final class DiskFailureIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir Path root;
  private final AtomicLong names = new AtomicLong();

  @Test
  void leaderThatCannotWriteItsLogStops() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      StoreNode failing = cluster.follower();
      failAtNextSegment(cluster, failing);

      // The new leader starts a segment with the first entry of its term.
      var _ = cluster.leader().transferLeadership(failing.node());

      assertHasStopped(cluster, failing, "start it again");
    }
  }

  @Test
  void followerThatCannotWriteItsLogStops() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      StoreNode failing = cluster.follower();
      StoreNode next =
          cluster.nodes().stream()
              .filter(node -> node != failing && node != cluster.leader())
              .findFirst()
              .orElseThrow();
      failAtNextSegment(cluster, failing);

      assertThat(get(cluster.leader().transferLeadership(next.node()), LIMIT)).isTrue();

      assertHasStopped(cluster, failing, "start it again");
    }
  }

  @Test
  void leaderWithAFullDiskStopsAndCanRestartOnceSpaceIsFreed() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(root.resolve("n1"));
        StoreCluster cluster = StoreCluster.start(root)) {
      cluster.leader();
      assertThat(get(cluster.node("n2").transferLeadership("n1"), LIMIT)).isTrue();
      StoreNode full = cluster.node("n1");
      await("a warning before the disk is full")
          .until(() ->
              full.status().warning().filter(text -> text.contains("free some space")).isPresent());
      Path ballast = disk.folder().resolve("ballast");
      fill(ballast);

      // The space preallocated for the open segment is still writable.
      Client client = new Client(1);
      client.open(cluster.node("n2"), TTL);
      await("the full disk is detected")
          .atMost(LIMIT.multipliedBy(2))
          .until(() -> {
            for (int i = 0; i < 20; i++) {
              client.call(
                  cluster.node("n2"), acquire("x".repeat(400) + names.get(), TTL, names.get()));
              names.incrementAndGet();
            }
            return full.status().failure().isPresent();
          });

      assertHasStopped(cluster, full, "this member cannot");
      assertThat(full.status().failure().orElseThrow())
          .contains("is full; free some space and start this node again");
      assertThat(full.status().warning()).as("the earlier low-space warning").isEmpty();
      assertThat(new StoreInternals(full).canRestart()).isFalse();
      Files.delete(ballast);
      await("a restart can help").until(new StoreInternals(full)::canRestart);
      fill(ballast);
      cluster.stop("n1");
      assertStartFails(() -> cluster.start("n1"), "is full");
      Files.delete(ballast);
      StoreNode back = cluster.start("n1");
      cluster.awaitSameIndex(back, cluster.leader());
    }
  }

  @Test
  void memberThatCannotWriteItsVoteStopsAndCanRestartOnceSpaceIsFreed() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(root.resolve("n1"));
        StoreCluster cluster = StoreCluster.start(root)) {
      long opened = new Client(1).open(cluster.leader(), TTL).index();
      assertThat(get(cluster.node("n1").transferLeadership("n2"), LIMIT)).isTrue();
      StoreNode full = cluster.node("n1");
      get(full.readAt(opened), LIMIT);
      List<Path> ballast = new ArrayList<>();

      await("the full disk is noticed")
          .atMost(LIMIT.multipliedBy(2))
          .until(() -> {
            // Fills any space that deleted files have freed meanwhile.
            ballast.add(disk.folder().resolve("ballast-" + ballast.size()));
            fill(ballast.getLast());
            // The transfer starts a new term, in which n1 has to vote.
            String next = ballast.size() % 2 == 1 ? "n3" : "n2";
            get(cluster.node("n2").transferLeadership(next), LIMIT);
            return full.status().failure().isPresent();
          });

      assertHasStopped(cluster, full, "this member cannot"); // A table write may fail first.
      cluster.stop("n1");
      long term = full.status().term();
      for (Path each : ballast) {
        Files.deleteIfExists(each);
      }
      StoreNode back = cluster.start("n1");
      assertThat(back.status().term()).isGreaterThanOrEqualTo(term);
      cluster.awaitSameIndex(back, cluster.leader());
    }
  }

  /** Ratis alone would leave the caller waiting. */
  @Test
  void snapshotFailureIsReportedImmediatelyToTheCallerAndWatchers() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      StoreNode failing = cluster.follower();
      long opened = new Client(1).open(cluster.leader(), TTL).index();
      get(failing.readAt(opened), LIMIT);
      Path snapshots;
      try (Stream<Path> all = Files.walk(cluster.folder(failing.node()))) {
        snapshots = all.filter(path -> path.endsWith("sm")).findFirst().orElseThrow();
      }
      CompletableFuture<String> stopReason = new CompletableFuture<>();
      failing.watch(new UntilStopped(stopReason));
      Files.delete(snapshots);
      Files.writeString(snapshots, "not a folder");

      assertThatThrownBy(() -> get(failing.snapshot(), Duration.ofSeconds(3)))
          .cause()
          .isInstanceOf(ProposeException.class)
          .hasMessageContaining("this member cannot take a snapshot");

      assertThat(get(stopReason, LIMIT)).contains("this member cannot take a snapshot");
      CompletableFuture<String> lateStopReason = new CompletableFuture<>();
      failing.watch(new UntilStopped(lateStopReason));
      assertThat(lateStopReason).isDone();
      assertHasStopped(cluster, failing, "this member cannot take a snapshot");
    }
  }

  private record UntilStopped(CompletableFuture<String> why) implements LeaseStore.Watcher {

    @Override
    public void applied(long index, List<Event> events) {}

    @Override
    public void replaced(long index) {}

    @Override
    public void stopped(String reason) {
      why.complete(reason);
    }
  }

  private static void assertHasStopped(StoreCluster cluster, StoreNode failed, String why) {
    await(failed.node() + " has failed")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> failed.status().failure().isPresent());
    assertThat(failed.status().failure().orElseThrow()).contains(why);
    assertThat(failed.status().role()).isEqualTo(StoreStatus.Role.FOLLOWER);
    assertThat(failed.status().leader()).isEmpty();
    assertThatThrownBy(() -> get(failed.propose(new Client(7).batch(), 0), Duration.ofSeconds(1)))
        .cause()
        .isInstanceOfSatisfying(
            ProposeException.class, e -> assertThat(e.certainlyNotApplied()).isTrue())
        .hasMessageContaining(why);
    awaitUntil(
        "the remaining members have a leader",
        () ->
            cluster.nodes().stream()
                .filter(node -> node != failed)
                .allMatch(node ->
                    node.status().leader().filter(id -> !id.equals(failed.node())).isPresent()));
    Client other = new Client(8);
    for (StoreNode node : cluster.nodes()) {
      if (node != failed) {
        other.open(node, TTL);
      }
    }
  }

  /** Creates directories named like the node's next segments, so that creating those fails. */
  private static void failAtNextSegment(StoreCluster cluster, StoreNode node) throws IOException {
    cluster.awaitSameIndex(node, cluster.leader());
    Path current = new FileTree(cluster.folder(node.node())).find("current");
    long next = node.status().appliedIndex() + 1;
    for (long index = next; index < next + 100; index++) {
      Files.createDirectories(current.resolve("log_inprogress_" + index));
    }
  }

  /** A small tmpfs mount that a test can fill. */
  private record SmallDisk(Path folder) implements AutoCloseable {

    static SmallDisk mount(Path folder) throws Exception {
      Files.createDirectories(folder);
      assumeThat(run("mount", "-t", "tmpfs", "-o", "size=24m", "tmpfs", folder.toString()))
          .as("only root can mount a small disk")
          .isZero();
      return new SmallDisk(folder);
    }

    @Override
    public void close() {
      assertThatCode(() -> assertThat(run("umount", "-l", folder.toString())).isZero())
          .doesNotThrowAnyException();
    }
  }

  private static void fill(Path ballast) throws IOException {
    try (OutputStream out = Files.newOutputStream(ballast)) {
      while (true) {
        out.write(new byte[4096]);
      }
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("No space left");
    }
  }

  private static int run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getInputStream().readAllBytes();
    assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
    return process.exitValue();
  }
}
