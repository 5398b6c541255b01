package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Combined entries through the leader and the followers of a real cluster. */
final class CombinedEntriesIT {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int SESSIONS = 20;

  private long groups;

  @Test
  void everyMemberCombinesAndAllReplicasAgree(@TempDir Path root) throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      long index = 0;
      for (StoreNode node : cluster.nodes()) {
        // Retry: a member may not know the leader yet.
        List<BatchReply> replies =
            await()
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(
                    () -> contend(node),
                    all -> all.stream().map(BatchReply::index).distinct().count() == 1);

        assertThat(replies.getFirst().replies()).hasExactlyElementsOfTypes(Reply.Granted.class);
        assertThat(replies.subList(1, SESSIONS))
            .flatExtracting(BatchReply::replies)
            .hasOnlyElementsOfType(Reply.HeldByOther.class);
        index = replies.getFirst().index();
      }

      long last = index;
      awaitAsserted(() -> {
        Set<TableDigest> digests = new HashSet<>();
        for (StoreNode node : cluster.nodes()) {
          digests.add(get(node.digestAt(last), LIMIT));
        }
        assertThat(digests).hasSize(1);
      });
    }
  }

  /** Opens new sessions, which all request one new lease. */
  private List<BatchReply> contend(StoreNode node) throws Exception {
    groups++;
    List<BatchReply> opened = fromEachSession(node, 1, new Command.OpenSession("c", TTL.toNanos()));
    long sequence = opened.stream().mapToLong(BatchReply::index).max().orElseThrow() + 1;
    return fromEachSession(node, sequence, acquire("lease-" + groups, TTL, 1));
  }

  private List<BatchReply> fromEachSession(StoreNode node, long sequence, Command command)
      throws Exception {
    List<CompletionStage<BatchReply>> pending = new ArrayList<>();
    for (int i = 1; i <= SESSIONS; i++) {
      Batch batch = Batch.of(new SessionId(groups, i), sequence, List.of(command));
      pending.add(node.proposeCombined(batch, 0, Duration.ofSeconds(i == SESSIONS ? 0 : 1)));
    }
    List<BatchReply> replies = new ArrayList<>();
    for (CompletionStage<BatchReply> reply : pending) {
      replies.add(get(reply, LIMIT));
    }
    return replies;
  }
}
