package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.store.StoreCluster.propose;
import static io.leasehold.store.StoreCluster.token;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Cluster state across leader changes, restarts and the loss of members. */
@Execution(ExecutionMode.CONCURRENT)
final class StoreFailoverIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir Path root;

  @Test
  void leaseTimeContinuesAfterAFailoverAndExcludesTheElection() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      StoreNode first = cluster.leader();
      Client client = new Client(1);
      client.open(cluster.follower(), TTL);
      StoreNode survivor = cluster.follower();
      client.call(survivor);
      cluster.awaitSameIndex(survivor, first);
      long before = survivor.status().leaseTimeNanos();
      long startedNanos = System.nanoTime();

      cluster.stop(first.node());
      client.call(survivor);
      long after = survivor.status().leaseTimeNanos();

      assertThat(cluster.leader().node()).isNotEqualTo(first.node());
      assertThat(after).isGreaterThanOrEqualTo(before);
      assertThat(after - before).isLessThan(System.nanoTime() - startedNanos);
    }
  }

  @Test
  void fullRestartKeepsLeasesAndStoredReplies() throws Exception {
    // Frequent snapshots make the restart begin from one (cases.md, 111).
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withSnapshotLogBytes(4_096))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      Batch batch = client.batch(acquire("kept", TTL, 1));
      BatchReply first = propose(cluster.leader(), batch);
      Client other = new Client(2);
      other.open(cluster.leader(), TTL);
      for (int i = 0; i < 50; i++) {
        other.call(cluster.leader());
      }
      long leaseTime = cluster.leader().status().leaseTimeNanos();

      cluster.stopAll();
      cluster.startAll();

      for (StoreNode node : cluster.nodes()) {
        assertThat(propose(node, batch)).isEqualTo(first);
      }
      StoreNode leader = cluster.leader();
      assertThat(leader.status().leaseTimeNanos()).isGreaterThanOrEqualTo(leaseTime);
      LeaseStore.Reading reading = get(leader.readAt(leader.status().appliedIndex()), LIMIT);
      assertThat(reading.find("kept").leases().getFirst().lease().token()).isEqualTo(token(first));
    }
  }

  @Test
  void memberBehindThePurgedLogCatchesUpFromASnapshot() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withSnapshotLogBytes(4_096))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      StoreNode stopped = cluster.follower();
      cluster.awaitSameIndex(stopped, cluster.leader());

      cluster.stop(stopped.node());
      fillAndDropTheLog(cluster, client);
      List<StoreNode> others = cluster.nodes();
      cluster.stopAll(); // otherwise the snapshot may arrive before the watcher is registered
      StoreNode back = cluster.start(stopped.node());
      List<Long> replaced = new CopyOnWriteArrayList<>();
      back.watch(new Replacements(replaced));
      others.forEach(other -> cluster.start(other.node()));
      client.call(cluster.leader());
      cluster.awaitSameIndex(back, cluster.leader());

      awaitUntil("the watcher is notified of the snapshot", () -> !replaced.isEmpty());
      assertThat(replaced).as("snapshots installed to bridge the purged log").hasSize(1);
      assertThat(digest(back)).isEqualTo(digest(cluster.leader()));
    }
  }

  /** Takes snapshots until even the log entries retained for lagging members are purged. */
  private static void fillAndDropTheLog(StoreCluster cluster, Client client) throws Exception {
    int number = 0;
    for (int snapshot = 0; snapshot < 14; snapshot++) {
      for (int i = 0; i < 20; i++) {
        number++;
        client.call(cluster.leader(), acquire("lease-" + number, TTL, number));
      }
      for (StoreNode node : cluster.nodes()) {
        get(node.snapshot(), LIMIT);
      }
    }
  }

  private static TableDigest digest(StoreNode node) throws Exception {
    return get(node.digestAt(0), LIMIT);
  }

  @Test
  void logSizeStaysBoundedUnderContinuousWrites() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withSnapshotLogBytes(32_768))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      long written = 0;
      for (int i = 0; written < 600_000; i++) {
        String name = "lease-" + "x".repeat(480) + i % 100;
        client.call(cluster.leader(), acquire(name, TTL, i));
        written += name.length();
      }

      await("old log segments are purged")
          .ignoreExceptionsInstanceOf(
              UncheckedIOException.class) // a file was deleted while listing
          .atMost(LIMIT)
          .untilAsserted(() -> {
            for (StoreNode node : cluster.nodes()) {
              assertThat(logBytes(cluster.folder(node.node()))).isLessThan(300_000);
            }
          });
    }
  }

  private static long logBytes(Path folder) throws IOException {
    return new FileTree(folder)
        .findAll("log_.*").stream().mapToLong(file -> file.toFile().length()).sum();
  }

  @Test
  void wipedMemberInstallsASnapshotAndNotifiesWatchers() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withSnapshotLogBytes(4_096))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      String lost = cluster.follower().node();
      for (int i = 0; i < 100; i++) {
        client.call(cluster.leader(), acquire("lease-" + i, TTL, i));
      }
      StoreNode leader = cluster.leader();
      get(leader.snapshot(), LIMIT);
      cluster.stop(lost);
      StoreCluster.delete(cluster.folder(lost));

      StoreNode back = cluster.start(lost);
      List<Long> replaced = new CopyOnWriteArrayList<>();
      back.watch(new Replacements(replaced));
      get(leader.addMember(cluster.member(lost)), LIMIT);
      cluster.awaitSameIndex(back, cluster.leader());

      awaitUntil("the watcher is notified of the snapshot", () -> !replaced.isEmpty());
      assertThat(names(back)).isEqualTo(names(cluster.leader())).hasSize(100);
      client.call(back, acquire("after", TTL, 200));
      awaitUntil(
          "the member applies what comes after the snapshot", () -> names(back).contains("after"));
    }
  }

  @Test
  void proposalWithoutAQuorumFailsAsNotApplied() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      cluster.leader();
      cluster.stopAll();
      // A survivor might still lead, and append, after it has stopped reporting itself as leader.
      StoreNode left = cluster.start("n3");

      assertThatThrownBy(() -> get(left.propose(new Client(1).batch(), 0), LIMIT))
          .cause()
          .isInstanceOfSatisfying(
              ProposeException.class, e -> assertThat(e.certainlyNotApplied()).isTrue());
      assertThatThrownBy(() -> get(left.propose(new Client(1).batch(), 1), LIMIT))
          .cause()
          .isInstanceOfSatisfying(
              ProposeException.class, e -> assertThat(e.certainlyNotApplied()).isTrue());
    }
  }

  @Test
  void leadershipTransferToAStoppedMemberFails() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      StoreNode stopped = cluster.follower();
      cluster.stop(stopped.node());

      for (StoreNode asked : cluster.nodes()) {
        assertThatThrownBy(() -> get(asked.transferLeadership(stopped.node()), LIMIT))
            .cause()
            .isInstanceOf(ProposeException.class)
            .hasMessageContaining("member " + stopped.node() + " ");
      }

      cluster.stop(cluster.leader().node());
      StoreNode left = cluster.nodes().getFirst();
      awaitUntil("the remaining node has no leader", () -> left.status().leader().isEmpty());
      assertThatThrownBy(() -> get(left.transferLeadership(left.node()), LIMIT))
          .cause()
          .hasMessageContaining("no leader is known");
    }
  }

  @Test
  void watchersAreNotifiedOfANewLeader() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      StoreNode first = cluster.leader();
      StoreNode survivor = cluster.follower();
      List<String> leaders = new CopyOnWriteArrayList<>();
      survivor.watch(new Leaders(leaders));

      cluster.stop(first.node());
      String second = cluster.leader().node();

      awaitUntil("the survivor reports the new leader", () -> leaders.contains(second));
      assertThat(leaders).doesNotContain(first.node());
    }
  }

  private static List<String> names(StoreNode node) throws Exception {
    return get(node.readAt(node.status().appliedIndex()), LIMIT).all().leases().stream()
        .map(each -> each.lease().name())
        .toList();
  }

  record Replacements(List<Long> replaced) implements LeaseStore.Watcher {
    @Override
    public void applied(long index, List<io.leasehold.store.core.Event> events) {}

    @Override
    public void replaced(long index) {
      replaced.add(index);
    }
  }

  private record Leaders(List<String> leaders) implements LeaseStore.Watcher {
    @Override
    public void applied(long index, List<io.leasehold.store.core.Event> events) {}

    @Override
    public void replaced(long index) {}

    @Override
    public void leaderChanged(java.util.Optional<String> leader) {
      leader.ifPresent(leaders::add);
    }
  }
}
