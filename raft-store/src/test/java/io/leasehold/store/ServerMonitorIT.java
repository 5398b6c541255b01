package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.member.patches.ScriptedPeer.START;
import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static io.leasehold.store.member.patches.ScriptedPeer.configuration;
import static io.leasehold.store.member.patches.ScriptedPeer.entry;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.member.patches.ElectionRaces;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.ScriptedPeer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's term and role change only under {@link RatisInternals#lock}. */
final class ServerMonitorIT {

  @TempDir Path root;
  @AutoClose private StoreCluster cluster;
  private RaftServer.Division n1;
  private RaftPeer n2;

  @Test
  void requestsWaitForTheMonitor() throws Exception {
    startAlone();
    RaftServer raft = n1.getRaftServer();

    assertWaits(n1, ".RaftServerImpl", () -> raft.requestVote(n2In(1).vote(at(1, 0))));
    assertWaits(n1, ".RaftServerImpl", () -> raft.appendEntries(n2In(2).append(START, -1)));
    var chunk =
        n2In(3)
            .snapshot(
                "a",
                at(1, 9),
                Map.of("a", new byte[1], "b", new byte[1]),
                configuration(1, 0, List.of()))
            .getFirst()
            .toBuilder()
            .clearLastRaftConfigurationLogEntryProto()
            .build();
    assertWaits(n1, ".SnapshotInstallationHandler", () -> raft.installSnapshot(chunk));
    raft.appendEntries(n2In(3).append(START, -1, entry(3, 0)));
    assertWaits(
        n1, ".RaftServerImpl", () -> raft.startLeaderElection(n2In(3).startElection(at(3, 0))));
  }

  @Test
  void electionTimerWaitsForTheMonitor() {
    cluster = StoreCluster.start(root);
    // The leader's heartbeats wait for the monitor too, so the election timeout expires.
    RaftServer.Division follower = cluster.division(cluster.follower().node());
    synchronized (RatisInternals.lock(follower)) {
      List<Object> before = termAndRole(follower);
      awaitUntil(() -> ElectionRaces.blockedIn(".FollowerState", follower).isPresent());
      assertThat(termAndRole(follower)).isEqualTo(before);
    }
  }

  @Test
  void stepDownWaitsForTheMonitor() throws Exception {
    cluster = StoreCluster.start(root);
    RaftServer.Division leader = cluster.division(cluster.leader().node());
    TransferLeadershipRequest stepDown =
        new TransferLeadershipRequest(
            ClientId.randomId(),
            leader.getId(),
            leader.getMemberId().getGroupId(),
            0,
            null,
            LIMIT.toMillis());
    assertWaits(
        leader,
        ".LeaderStateImpl$EventProcessor",
        () -> leader.getRaftServer().transferLeadership(stepDown));
  }

  @Test
  void candidateRaisesItsTermUnderTheMonitor() throws Exception {
    startAlone();
    try (ElectionRaces races = new ElectionRaces(n1, n2)) {
      assertThat(races.termRisesWithoutTheMonitor()).isFalse();
      awaitUntil(() -> n1.getInfo().getCurrentTerm() > 0);
    }
  }

  @Test
  void winnerOfAnEarlierElectionDoesNotLeadALaterTerm() throws Exception {
    startAlone();
    try (ElectionRaces races = new ElectionRaces(n1, n2)) {
      assertThat(races.leadsWithoutAVote()).isFalse();
    }
  }

  @Test
  void requestedElectionSkipsOnlyItsFirstPreVote() throws Exception {
    startAlone(Duration.ofSeconds(3));
    try (ElectionRaces races = new ElectionRaces(n1, n2)) {
      assertThat(races.preVotesAfterARequestedRound()).isTrue();
    }
  }

  /** Shows that a cause changes the term or role, but only once the monitor is free. */
  private static void assertWaits(RaftServer.Division server, String inClass, Callable<?> cause)
      throws Exception {
    FutureTask<?> task = new FutureTask<>(cause);
    List<Object> before;
    synchronized (RatisInternals.lock(server)) {
      before = termAndRole(server);
      new Thread(task).start();
      awaitUntil(() -> ElectionRaces.blockedIn(inClass, server).isPresent());
      assertThat(termAndRole(server)).isEqualTo(before);
    }
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> !termAndRole(server).equals(before));
    task.get();
  }

  private static List<Object> termAndRole(RaftServer.Division server) {
    return List.of(server.getInfo().getCurrentTerm(), server.getInfo().getCurrentRole());
  }

  /** Leaves n1 as the only running member of a group that has had no election. */
  private void startAlone() {
    startAlone(Duration.ofMinutes(1));
  }

  private void startAlone(Duration timeout) {
    cluster = StoreCluster.start(root, config -> config.withElectionTimeout(timeout, timeout));
    n1 = cluster.division("n1");
    n2 = n1.getRaftConf().getPeer(cluster.division("n2").getId());
    cluster.stop("n2");
    cluster.stop("n3");
  }

  private ScriptedPeer n2In(long term) {
    return new ScriptedPeer(n2.getId(), term, n1.getMemberId());
  }
}
