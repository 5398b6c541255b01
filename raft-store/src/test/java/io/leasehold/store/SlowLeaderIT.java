package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.LeaseStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader whose apply thread is blocked keeps sending heartbeats, but responds to no proposal. */
final class SlowLeaderIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir private Path root;

  private final Client holder = new Client(1);

  /** Blocks a member's apply thread at the next event. */
  private static final class Block implements LeaseStore.Watcher, AutoCloseable {
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    @Override
    public void applied(long index, List<Event> events) {
      reached.complete(null);
      ended.join();
    }

    @Override
    public void replaced(long index) {}

    @Override
    public void close() {
      ended.complete(null);
    }
  }

  /** A long election timeout keeps a busy machine from causing elections of its own. */
  private StoreCluster start(int size) {
    List<Member> members =
        IntStream.rangeClosed(1, size).mapToObj(i -> FreeMembers.named("n" + i)).toList();
    StoreCluster cluster = StoreCluster.start(root, members, SlowLeaderIT::patient);
    holder.open(cluster.follower(), TTL);
    return cluster;
  }

  private static StoreConfig patient(StoreConfig config) {
    return config.withElectionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2));
  }

  private static Block block(StoreNode leader, StoreNode proposer) {
    Client trigger = new Client(2);
    trigger.open(proposer, TTL);
    Block block = new Block();
    var unusedWatch = leader.watch(block);
    var _ = proposer.propose(trigger.batch(StoreCluster.acquire("trigger", TTL, 1)), 0);
    awaitUntil(block.reached::isDone);
    return block;
  }

  private void assertGrants(StoreNode node, String name, long id) {
    assertThat(holder.call(node, StoreCluster.acquire(name, TTL, id)).replies())
        .singleElement()
        .isInstanceOf(Reply.Granted.class);
  }

  @ParameterizedTest(name = "{0} members, of which {1} are down")
  @CsvSource({"3, 0", "5, 0", "5, 1"})
  void followersElectAnotherLeaderAndSayWhy(int size, int down) {
    try (StoreCluster cluster = start(size)) {
      IntStream.range(0, down).forEach(_ -> cluster.stop(cluster.follower().node()));
      StoreNode sick = cluster.leader();
      StoreNode follower = cluster.follower();

      try (Block _ = block(sick, follower)) {
        assertGrants(follower, "after", 1);

        assertThat(follower.status().leader()).isNotEqualTo(Optional.of(sick.node()));
        assertThat(cluster.nodes()).anyMatch(node -> node.leaderReplacements() > 0);
        assertThat(cluster.nodes())
            .extracting(node -> node.status().warning().orElse(""))
            .anyMatch(text -> text.contains("decided to replace leader " + sick.node()));
      }
      cluster.awaitSameIndex(sick, follower);
      assertThat(sick.leaderReplacements()).isZero();
    }
  }

  @Test
  void singleFollowerLeavesTheLeaderAloneUntilTheThirdMemberReturns() {
    try (StoreCluster cluster = start(3)) {
      String down = cluster.follower().node();
      cluster.stop(down);
      StoreNode sick = cluster.leader();
      StoreNode follower = cluster.follower();

      try (Block _ = block(sick, follower)) {
        for (int seconds = 0; seconds < 6; seconds++) {
          assertThat(StoreCluster.attempt(follower, Placeholders.PROBE, 0)).isEmpty();
        }
        assertThat(follower.leaderReplacements()).isZero();
        assertThat(follower.status().leader()).contains(sick.node());

        cluster.start(down);
        assertGrants(follower, "after", 1);
        assertThat(cluster.nodes()).anyMatch(node -> node.leaderReplacements() > 0);
      }
    }
  }

  @Test
  void sickLeaderIsReplacedWhileARemovalWaitsAndTheRemovalCompletes() throws Exception {
    try (StoreCluster cluster = start(5)) {
      StoreNode sick = cluster.leader();
      List<StoreNode> followers = cluster.nodes().stream().filter(it -> !it.equals(sick)).toList();
      StoreNode follower = followers.get(0);
      String leaves = followers.get(3).node();

      try (Block _ = block(sick, follower)) {
        var _ = follower.removeMember(leaves);
        assertGrants(follower, "during", 1);
        assertThat(cluster.nodes()).anyMatch(node -> node.leaderReplacements() > 0);
      }

      // The change may have failed with its leader, or even have been committed nevertheless.
      await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofSeconds(1))
          .ignoreException(InvalidLeaseArgumentException.class)
          .until(() -> {
            if (follower.status().members().size() == 5) {
              var _ = follower.removeMember(leaves);
            }
            return sick.status().members().size() == 4;
          });
      assertGrants(sick, "after", 2);
    }
  }
}
