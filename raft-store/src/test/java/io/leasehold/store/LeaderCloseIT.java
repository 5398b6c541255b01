package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.BatchReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderCloseIT {

  private static final String VOTE_REQUESTED = "RaftServerImpl.requestVote";
  private static final String PREFIX = "yielding";

  @AfterEach
  void allowVotes() {
    CodeInjectionForTesting.remove(VOTE_REQUESTED);
  }

  /** With four members, the closing leader's vote does not decide the election. */
  @Test
  void closingLeaderDoesNotWaitForTheElection(@TempDir Path root) {
    List<Member> members = Stream.of(1, 2, 3, 4).map(i -> FreeMembers.named(PREFIX + i)).toList();
    try (StoreCluster cluster =
        StoreCluster.start(
            root, members, config -> config.withCloseTimeout(Duration.ofMinutes(1)))) {
      String closing = cluster.leader().node();
      blockVotesExceptOf(closing);

      assertThat(CompletableFuture.runAsync(() -> cluster.stop(closing))).succeedsWithin(LIMIT);

      allowVotes();
      assertThat(new Client(1).open(cluster.leader(), LIMIT).status())
          .isEqualTo(BatchReply.Status.APPLIED);
    }
  }

  private static void blockVotesExceptOf(String node) {
    CodeInjectionForTesting.put(
        VOTE_REQUESTED,
        (local, remote, args) -> {
          if (local.toString().startsWith(PREFIX) && !local.toString().startsWith(node)) {
            throw new IllegalStateException("simulated loss of a vote request");
          }
          return true;
        });
  }
}
