package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseReading;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads that a quorum of real members confirms without a log entry. */
final class ReadIndexIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final List<String> IDS = List.of("n1", "n2", "n3");

  @TempDir Path root;

  @Test
  void everyMemberSeesTheLatestGrantAndTheLogStaysUnchanged() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      Client holder = new Client(1);
      holder.open(cluster.leader(), TTL);

      for (int i = 1; i <= 12; i++) {
        String name = "lease-" + i;
        long granted = holder.call(cluster.leader(), acquire(name, TTL, i)).index();
        StoreNode member = cluster.node(IDS.get(i % IDS.size()));

        assertThat(find(member, name)).hasSize(1);
        assertThat(member.readAt(0).toCompletableFuture().join().find(name).index())
            .isEqualTo(granted);
      }
    }
  }

  @Test
  void remainingTimeFallsWhileTheLogIsIdle() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      Client holder = new Client(1);
      holder.open(cluster.leader(), TTL);
      holder.call(cluster.leader(), acquire("lease", TTL, 1));

      for (String id : IDS) {
        long first = find(cluster.node(id), "lease").getFirst().remainingNanos();
        assertThat(find(cluster.node(id), "lease").getFirst().remainingNanos()).isLessThan(first);
      }
    }
  }

  @Test
  void leaderConfirmsWithOneFollowerButNotAlone() {
    try (StoreCluster cluster =
        StoreCluster.start(root, it -> it.withCloseTimeout(Duration.ZERO))) {
      StoreNode leader = cluster.leader();
      List<String> followers = IDS.stream().filter(id -> !id.equals(leader.node())).toList();
      cluster.stop(followers.getFirst());
      assertThat(find(leader, "lease")).isEmpty();

      cluster.stop(followers.getLast());

      assertThat(leader.confirmRead())
          .failsWithin(LIMIT)
          .withThrowableOfType(ExecutionException.class);
    }
  }

  @Test
  void noReadIsConfirmedWhileADigestWaitsForItsBarrier() {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      StoreNode leader = cluster.leader();
      Client holder = new Client(1);
      holder.open(leader, TTL);
      CompletionStage<TableDigest> digest = leader.digestAt(leader.appliedIndex() + 1);

      assertThat(leader.confirmRead()).isCompletedExceptionally();

      holder.call(leader, Placeholders.BARRIER);
      assertThat(digest).succeedsWithin(LIMIT);
      assertThat(find(leader, "lease")).isEmpty();
    }
  }

  /** An attempt is short, so a slow machine may need several. */
  private static List<LeaseReading> find(StoreNode member, String name) {
    return await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(
            () ->
                member
                    .confirmRead()
                    .thenCompose(member::readAt)
                    .toCompletableFuture()
                    .join()
                    .find(name),
            _ -> true)
        .leases();
  }
}
