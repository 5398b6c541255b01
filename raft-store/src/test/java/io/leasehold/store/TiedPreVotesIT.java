package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.patches.ScriptedPeer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TiedPreVotesIT {

  @Test
  void candidateRejectsARivalWithAGreaterIdOncePerTerm(@TempDir Path root) throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      new Client(1).open(cluster.leader(), LIMIT);
      cluster.awaitSameIndex(cluster.node("n2"), cluster.leader());
      Map<String, RaftPeerId> ids =
          cluster.nodes().stream()
              .collect(Collectors.toMap(StoreNode::node, node -> division(node).getId()));
      cluster.stopAll();

      // The others are silent, so n2 stays in its pre-vote.
      try (ServerSocket _ = silent(cluster.member("n1"));
          ServerSocket _ = silent(cluster.member("n3"));
          RaftPort port = new RaftPort(cluster.member("n2"))) {
        RaftServer.Division n2 = division(cluster.start("n2"));
        awaitUntil(() -> n2.getInfo().isCandidate());

        assertThat(grantsPreVote(port, n2, ids.get("n1"))).isTrue();
        assertThat(grantsPreVote(port, n2, ids.get("n3"))).isFalse();
        assertThat(grantsPreVote(port, n2, ids.get("n3"))).isTrue();
      }
    }
  }

  private static boolean grantsPreVote(RaftPort port, RaftServer.Division voter, RaftPeerId rival) {
    var request =
        new ScriptedPeer(rival, voter.getInfo().getCurrentTerm(), voter.getMemberId())
            .vote(voter.getRaftLog().getLastEntryTermIndex());
    return port.send(
            RaftServerProtocolServiceGrpc.getRequestVoteMethod(),
            request.toBuilder().setPreVote(true).build())
        .getServerReply()
        .getSuccess();
  }

  private static ServerSocket silent(Member member) throws Exception {
    return new ServerSocket(member.port(), 1_000, InetAddress.getByName(member.host()));
  }

  private static RaftServer.Division division(StoreNode node) {
    return RaftPort.divisionOf(node).orElseThrow();
  }
}
