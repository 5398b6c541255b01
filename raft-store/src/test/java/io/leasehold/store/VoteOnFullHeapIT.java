package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A member that runs out of heap while it saves a vote keeps its previous vote. */
@Isolated
final class VoteOnFullHeapIT {

  @TempDir Path root;

  @Test
  void failedSaveKeepsThePreviousVote() throws Exception {
    StoreConfig config = StoreConfig.of("c", "n1", FreeMembers.three().subList(0, 1), root);
    long term = serve(config, 1);
    Path vote = new FileTree(root).find("raft-meta");
    String before = Files.readString(vote);

    TimeZone original = TimeZone.getDefault();
    FailingZone zone = new FailingZone();
    TimeZone.setDefault(zone);
    try (StoreNode node = StoreNode.start(config)) {
      await(node.node() + " votes").atMost(StoreCluster.LIMIT).untilTrue(zone.failed);
    } finally {
      TimeZone.setDefault(original);
    }

    assertThat(vote).content().isEqualTo(before);
    assertThat(serve(config, 2)).isGreaterThan(term);
  }

  private static long serve(StoreConfig config, int client) throws Exception {
    try (StoreNode node = SingleNodes.start(config)) {
      new Client(client).open(node, Duration.ofMinutes(1));
      return node.status().term();
    }
  }

  /** Fails while the date in the vote file's header is formatted. */
  private static final class FailingZone extends SimpleTimeZone {
    private static final long serialVersionUID = 1;

    final AtomicBoolean failed = new AtomicBoolean();

    FailingZone() {
      super(0, "UTC");
    }

    @Override
    public int getOffset(long date) {
      if (StackWalker.getInstance()
          .walk(frames -> frames.anyMatch(f -> f.getMethodName().equals("persistMetadata")))) {
        failed.set(true);
        throw new OutOfMemoryError("injected");
      }
      return super.getOffset(date);
    }
  }
}
