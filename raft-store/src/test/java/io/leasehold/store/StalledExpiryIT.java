package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.acquire;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.expiry.ScanFaults;
import io.leasehold.testing.RecordedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader of three members commits requests, but cannot expire leases. */
final class StalledExpiryIT {

  private static final String WARNING = "has not applied a due expiry";
  private static final Duration SESSION_TTL = Duration.ofMinutes(10);
  private static final Duration TTL = Duration.ofSeconds(1);

  @TempDir Path root;
  private final RecordedLog log =
      RecordedLog.of("io.leasehold.store.member.expiry.StalledExpiryWarning");
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final Client client = new Client(1);
  private StoreCluster cluster;
  private StoreNode leader;

  @BeforeEach
  void start() {
    cluster = StoreCluster.start(root);
    client.open(cluster.leader(), SESSION_TTL);
    leader = cluster.leader();
  }

  @AfterEach
  void stop() {
    unblocked.complete(null);
    cluster.close();
    log.close();
  }

  @Test
  void blockedScansAreReportedUntilLeadershipIsTransferred() throws Exception {
    ((Executor) StoreLock.field(leader.replica(), "parts", "expiryScans")).execute(unblocked::join);
    client.call(leader, acquire("dead", TTL, 1));

    awaitUntil(() -> warningOf(leader).contains(WARNING));
    assertThat(leader.figures().leases()).isOne();

    StoreNode successor = cluster.follower();
    assertThat(get(leader.transferLeadership(successor.node()), LIMIT)).isTrue();

    awaitUntil(() -> leader.figures().leases() == 0);
    awaitUntil(() -> !warningOf(leader).contains(WARNING));
    assertThat(log.warningsWith(WARNING)).singleElement().asString().contains("leasehold transfer");
  }

  @Test
  void readErrorStopsTheLeaderAndItsSuccessorExpiresTheLease() throws Exception {
    StoreNode follower = cluster.follower();
    ScanFaults.failReads(StoreLock.field(leader.replica(), "parts", "events", "expiry"));
    client.call(leader, acquire("dead", TTL, 1));

    awaitUntil(() -> leader.status().failure().isPresent());

    assertThat(leader.status().failure().orElseThrow())
        .contains("cannot read its table", "Input/output error");
    cluster.awaitSameIndex(follower, leader);
    awaitUntil(() -> follower.figures().leases() == 0);
  }

  @Test
  void massExpiryIsNoStall() {
    Duration ttl = Duration.ofSeconds(10);
    for (int first = 0; first < 100_000; first += 1_000) {
      client.call(
          leader,
          IntStream.range(first, first + 1_000)
              .mapToObj(i -> acquire("lease-" + i, ttl, i))
              .toArray(Command[]::new));
    }
    awaitUntil(() -> leader.figures().leases() == 100_000);

    await().atMost(Duration.ofMinutes(5)).until(() -> leader.figures().leases() == 0);

    assertThat(log.warningsWith(WARNING)).isEmpty();
  }

  private static String warningOf(StoreNode node) {
    return node.status().warning().orElse("");
  }
}
