package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.workaround.ElectionRaces;
import io.leasehold.store.workaround.RatisInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A new leader has one election timeout to hear from a quorum, from the start of its appenders. The
 * test impersonates n2, which needs n1's pre-vote because n3 is down.
 */
final class NewLeaderIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private StoreCluster cluster;
  private RaftServer.Division n1;
  private ElectionRaces races;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster = StoreCluster.start(root, config -> config.withElectionTimeout(TIMEOUT, TIMEOUT));
    n1 = division("n1");
    RaftPeer n2 = n1.getRaftConf().getPeer(division("n2").getId());
    cluster.stop("n2");
    cluster.stop("n3");
    races = new ElectionRaces(n1, n2);
  }

  @AfterEach
  void stop() {
    races.close();
    cluster.close();
  }

  @Test
  @ResourceLock(ElectionRaces.TAKES_OFFICE)
  void preVoteDoesNotDeposeALeaderThatWasSlowToTakeOffice() throws Exception {
    assertThat(races.yieldsAfterASlowStart()).isFalse();
    assertThat(n1.getInfo().isLeader()).isTrue();
  }

  @Test
  void unreadyLeaderWithoutAQuorumGrantsAPreVoteAfterOneElectionTimeout() throws Exception {
    races.elect();
    // The monitor keeps the periodic checks from deposing the leader first.
    synchronized (RatisInternals.lock(n1)) {
      races.awaitElectionTimeout();
      assertThat(n1.getInfo().isLeader()).isTrue();
      assertThat(n1.getInfo().isLeaderReady()).isFalse();

      assertThat(races.grantsPreVote()).isTrue();
      assertThat(n1.getInfo().isFollower()).isTrue();
    }
  }

  @Test
  void unreadyLeaderWithoutAQuorumStepsDownByItself() throws Exception {
    races.elect();

    await().atMost(LIMIT).until(() -> !n1.getInfo().isLeader());
  }

  private RaftServer.Division division(String id) {
    return await()
        .atMost(LIMIT)
        .until(() -> RaftPort.divisionOf(cluster.node(id)), Optional::isPresent)
        .orElseThrow();
  }
}
