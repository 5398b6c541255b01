package io.leasehold.store;

import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One small file of the data directory blocks, while the log and the table work. */
final class BlockedFileIT {

  @TempDir Path root;

  @Test
  void leasesExpireWhileTheChecksOfTheDataDirectoryAreBlocked() throws Exception {
    try (StoreCluster cluster =
        StoreCluster.start(
            root, List.of(FreeMembers.named("n1")), StoreConfig::withEphemeralPort)) {
      StoreNode node = cluster.leader();
      Duration ttl = Duration.ofSeconds(3);
      Client client = new Client(1);
      client.open(node, Duration.ofMinutes(5));
      Subscription blocked = StoreLock.VOTE_FILE.hold(node);
      try {
        assertThat(client.call(node, acquire("short", ttl, 1)).replies())
            .singleElement()
            .isInstanceOf(Reply.Granted.class);

        awaitUntil(() -> node.figures().leases() == 0);
      } finally {
        blocked.close();
      }
    }
  }
}
