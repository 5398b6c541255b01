package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A closing leader stays exactly as long as its successor needs it. */
@ResourceLock(LostAcknowledgementIT.RECEIVED)
final class LeaderCloseIT {

  private static final String VOTE_REQUESTED = "RaftServerImpl.requestVote";
  private static final String PREFIX = "yielding";

  /** Long, because a second election would hide a lost vote. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path root;

  @AfterEach
  void removeHooks() {
    CodeInjectionForTesting.remove(VOTE_REQUESTED);
    CodeInjectionForTesting.remove(LostAcknowledgementIT.RECEIVED);
  }

  @Test
  void closingLeaderStopsOnceItsVoteHasDecidedTheElection() {
    Duration closeTimeout = Duration.ofSeconds(20);
    try (StoreCluster cluster = start(3, closeTimeout)) {
      String closing = settledLeader(cluster);
      dropAt(VOTE_REQUESTED, node -> !node.startsWith(closing));
      dropAt(LostAcknowledgementIT.RECEIVED, node -> node.startsWith(closing));

      assertThat(CompletableFuture.runAsync(() -> cluster.stop(closing)))
          .succeedsWithin(closeTimeout.minusSeconds(1));

      assertThat(cluster.leader().node()).isNotEqualTo(closing);
      removeHooks();
    }
  }

  @Test
  void closingLeaderWaitsForTheElectionIfItsVoteIsNotDecisive() {
    Duration closeTimeout = Duration.ofSeconds(3);
    try (StoreCluster cluster = start(4, closeTimeout)) {
      String closing = settledLeader(cluster);
      dropAt(VOTE_REQUESTED, node -> !node.startsWith(closing));

      long start = System.nanoTime();
      cluster.stop(closing);

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(closeTimeout);
      removeHooks();
    }
  }

  private StoreCluster start(int size, Duration closeTimeout) {
    List<Member> members =
        IntStream.range(0, size).mapToObj(i -> FreeMembers.named(PREFIX + i)).toList();
    return StoreCluster.start(
        root,
        members,
        config ->
            config
                .withElectionTimeout(ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2))
                .withCloseTimeout(closeTimeout));
  }

  /** Ratis rejects a transfer until the leader is ready. */
  private static String settledLeader(StoreCluster cluster) {
    StoreNode leader = cluster.leader();
    new Client(1).open(leader, LIMIT);
    cluster.nodes().forEach(node -> cluster.awaitSameIndex(node, leader));
    return leader.node();
  }

  private static void dropAt(String hook, Predicate<String> recipients) {
    CodeInjectionForTesting.put(
        hook,
        (local, _, _) -> {
          if (local.toString().startsWith(PREFIX) && recipients.test(local.toString())) {
            throw new IllegalStateException("simulated loss of a request");
          }
          return true;
        });
  }
}
