package io.leasehold.store;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.StoreNode;
import io.leasehold.testing.BlockedCommonPool;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The application's tasks block all workers of the common pool. */
@Isolated
final class BlockedCommonPoolIT {

  @Test
  void memberIsAdded(@TempDir Path root) throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root);
        var _ = new BlockedCommonPool()) {
      StoreNode leader = cluster.leader();
      String id = cluster.follower().node();
      StoreNode wiped = cluster.wipe(id);
      awaitUntil(() -> wiped.status().waitsFor().orElse("").contains("members add"));

      assertThat(leader.addMember(cluster.member(id))).succeedsWithin(StoreCluster.LIMIT);
    }
  }

  /** The architecture rule allows these timeouts, although they belong to that pool. */
  @Test
  void timeoutsOfTheJdkNeedNoWorker() throws Exception {
    try (var _ = new BlockedCommonPool()) {
      assertThat(new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MILLISECONDS))
          .succeedsWithin(StoreCluster.LIMIT);
    }
  }
}
