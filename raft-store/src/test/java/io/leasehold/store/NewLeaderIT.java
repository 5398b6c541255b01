package io.leasehold.store;

import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.patches.ElectionRaces;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.ServerView;
import io.leasehold.store.member.patches.election.ElectionTrigger;
import io.leasehold.store.member.patches.replication.PeerTimers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A pre-vote does not depose a leader that is not ready yet. The test impersonates n2, which needs
 * n1's pre-vote because n3 is down.
 */
final class NewLeaderIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private StoreCluster cluster;
  private RaftServer.Division n1;
  private ElectionRaces races;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster = StoreCluster.start(root, config -> config.withElectionTimeout(TIMEOUT, TIMEOUT));
    n1 = cluster.division("n1");
    RaftPeer n2 = n1.getRaftConf().getPeer(cluster.division("n2").getId());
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
    assertThat(races.yieldsAfterASlowStart(this::grantsPreVote)).isFalse();
    assertThat(n1.getInfo().isLeader()).isTrue();
  }

  @Test
  void unreadyLeaderWithoutAQuorumStepsDownAndGrantsAPreVote() throws Exception {
    races.elect();

    awaitUntil(this::grantsPreVote);
    assertThat(n1.getInfo().isLeader()).isFalse();
  }

  @Test
  void unreadyLeaderAnswersARealVote() throws Exception {
    races.elect();
    long term = n1.getInfo().getCurrentTerm() + 1;

    assertThat(grants(races.preVote().toBuilder().setPreVote(false).setCandidateTerm(term).build()))
        .isTrue();
  }

  @Test
  void followerDoesNotCampaignAgainstAnUnreadyLeader() throws Exception {
    // n1 stands in for the follower, and asks its own port.
    Object parts = RaftPort.field(RaftPort.field(cluster.node("n1"), "replica"), "parts");
    ServerView view = (ServerView) RaftPort.field(parts, "local");
    ElectionTrigger follower = new ElectionTrigger(view, _ -> n1.getId(), new PeerTimers());
    races.elect();

    synchronized (RatisInternals.lock(n1)) { // Keeps the leader from stepping down.
      assertThat(view.lastEntry()).isNotNull();
      awaitUntil(() -> follower.wouldLose(List.of("n1")).join());
    }
  }

  private boolean grantsPreVote() {
    try {
      return grants(races.preVote());
    } catch (CompletionException e) {
      assertThat(e).hasMessageContainingAll("ABORTED", "has won an election");
      return false;
    }
  }

  private boolean grants(RequestVoteRequestProto request) {
    try (RaftPort port = new RaftPort(cluster.member("n1"))) {
      return port.send(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), request)
          .getServerReply()
          .getSuccess();
    }
  }
}
