package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import io.leasehold.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member catches up over a link that is slow and stalls for longer than any Raft timeout. */
final class SlowLinkIT {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final int BATCHES = 12;
  private static final int LEASES_PER_BATCH = 400;
  private static final int VALUE_CHARS = 1_000;

  private final Random random = new Random(1);

  @TempDir Path root;

  @ParameterizedTest(name = "from a snapshot: {0}")
  @ValueSource(booleans = {true, false})
  void transferThatMakesProgressIsNotRestarted(boolean snapshot) throws Exception {
    int bindPort = FreePorts.next();
    List<Member> members = FreeMembers.three();
    try (SlowLink link = new SlowLink(members.get(2).port(), bindPort);
        StoreCluster cluster =
            StoreCluster.start(
                root,
                members,
                config ->
                    (config.nodeId().equals("n3") ? config.withBindPort(bindPort) : config)
                        // The segments are small enough to be purged, or no snapshot is taken.
                        .withSnapshotLogBytes(snapshot ? 64 << 10 : 64 << 20)
                        // A busy machine must not cause an election, which restarts the transfer.
                        .withElectionTimeout(Duration.ofMillis(1_500), Duration.ofSeconds(3)))) {
      Client client = new Client(1);
      client.open(cluster.leader(), TTL);
      cluster.awaitSameIndex(cluster.node("n3"), cluster.leader());
      cluster.stop("n3");
      for (int batch = 0; batch < BATCHES; batch++) {
        client.call(cluster.leader(), leases(batch));
        for (StoreNode node : snapshot ? cluster.nodes() : List.<StoreNode>of()) {
          get(node.snapshot(), LIMIT);
        }
      }
      StoreNode leader = cluster.leader();
      long index = leader.status().appliedIndex();

      StoreNode behind = cluster.start("n3");
      List<Long> installed = new CopyOnWriteArrayList<>();
      behind.watch(new StoreFailoverIT.Replacements(installed));
      // The leader now needs the member that is catching up for its quorum.
      awaitUntil(() -> link.stalls() > 0);
      cluster.stop(leader.node().equals("n1") ? "n2" : "n1");
      await().atMost(LIMIT.multipliedBy(2)).until(() -> behind.status().appliedIndex() >= index);

      assertThat(link.stalls()).as("connections that carried the data").isEqualTo(1);
      assertThat(link.bytes()).isLessThan(2L * BATCHES * LEASES_PER_BATCH * VALUE_CHARS);
      assertThat(installed).as("installed snapshots").hasSize(snapshot ? 1 : 0);
      assertThat(get(behind.digestAt(0), LIMIT)).isEqualTo(get(leader.digestAt(0), LIMIT));
    }
  }

  private Command[] leases(int batch) {
    return IntStream.range(batch * LEASES_PER_BATCH, (batch + 1) * LEASES_PER_BATCH)
        .mapToObj(i ->
            new Command.Acquire("lease-" + i, "o", TTL.toNanos(), i, false, false, value(), ""))
        .toArray(Command[]::new);
  }

  /** Random, so that a snapshot cannot compress it. */
  private String value() {
    byte[] bytes = new byte[VALUE_CHARS / 4 * 3];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
