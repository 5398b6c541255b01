package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * While one member is down, lease values are accepted only if that member is known to read entry
 * format 2.
 */
final class ValueGateIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  private final StoreCluster.Client client = new StoreCluster.Client(1);
  private long ids;

  /** Sends an acquire with a value and one without in the same batch. */
  private List<Reply> acquireBoth(StoreNode node) {
    long id = ++ids;
    return client
        .call(
            node,
            new Command.Acquire("valued-" + id, "a", TTL.toNanos(), id, false, false, "host:1", ""),
            StoreCluster.acquire("plain-" + id, TTL, ++ids))
        .replies();
  }

  private static Path file(StoreCluster cluster, String node) {
    return cluster.folder(node).resolve("node.formats");
  }

  private static void awaitSaved(StoreCluster cluster, String node) {
    await()
        .atMost(StoreCluster.LIMIT)
        .until(
            () ->
                Files.exists(file(cluster, node))
                    && Files.readAllLines(file(cluster, node)).size() == 2);
  }

  private static void restartWithoutN3(StoreCluster cluster, String... damaged) throws IOException {
    cluster.stopAll();
    for (String node : damaged) {
      Files.writeString(file(cluster, node), "damaged");
    }
    cluster.start("n1");
    cluster.start("n2");
  }

  @Test
  void valuesAreAcceptedOnlyIfARunningMemberKnowsTheStoppedMembersFormat(@TempDir Path root)
      throws IOException {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      client.open(cluster.leader(), TTL);
      awaitSaved(cluster, "n1");

      restartWithoutN3(cluster, "n2");
      awaitSaved(cluster, "n2");
      assertThat(acquireBoth(cluster.follower()))
          .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Granted.class);

      restartWithoutN3(cluster, "n1", "n2");
      for (StoreNode node : cluster.nodes()) {
        assertThat(acquireBoth(node))
            .hasExactlyElementsOfTypes(Reply.NotHeld.class, Reply.Granted.class);
      }
    }
  }
}
