package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An idle follower applies the entries that its clients wait for without a regular heartbeat. */
final class CommitNotificationIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  /** Heartbeats are then 30 s apart, so a read that needs one fails with the read timeout. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path root;

  @Test
  void followerAppliesReadsGrantsAndHandOvers() {
    try (StoreCluster cluster = StoreCluster.start(root, CommitNotificationIT::onlyN1Campaigns)) {
      StoreNode first = cluster.leader();
      StoreNode leader = cluster.node("n2");
      StoreNode follower = cluster.node("n3");
      Client holder = new Client(1);
      Client waiter = new Client(2);
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(() -> StoreCluster.get(first.transferLeadership("n2"), LIMIT));
      cluster.stop("n1");
      holder.open(leader, TTL);
      waiter.open(follower, TTL);

      for (int i = 1; i <= 10; i++) {
        String name = "lease-" + i;
        BatchReply barrier = waiter.call(follower, new Command.Confirm("barrier", 0));
        assertThat(ownerAfter(barrier, follower, name)).isEmpty();

        BatchReply granted = holder.call(leader, acquire(name, TTL, i));
        assertThat(ownerAfter(granted, follower, name)).contains("owner");

        waiter.call(follower, new Command.Acquire(name, "waiter", TTL.toNanos(), i, true, false));
        long token = token(granted);
        BatchReply released = holder.call(leader, new Command.Release(name, token));
        assertThat(ownerAfter(released, follower, name)).contains("waiter");
      }
    }
  }

  private static StoreConfig onlyN1Campaigns(StoreConfig config) {
    return config.nodeId().equals("n1")
        ? config
        : config
            .withElectionTimeout(ELECTION_TIMEOUT.minusSeconds(1), ELECTION_TIMEOUT)
            .withCloseTimeout(Duration.ZERO);
  }

  private static Optional<String> ownerAfter(BatchReply reply, StoreNode node, String name) {
    return node.readAt(reply.index()).toCompletableFuture().join().find(name).leases().stream()
        .map(reading -> reading.lease().holder().owner())
        .findAny();
  }
}
