package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.members.MemberChannels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test acts as leader n2, and repeats an append as a leader does after a reconnect. */
final class RepeatedAppendIT {

  @TempDir Path root;

  @Test
  void repeatedEntryDoesNotUndoALaterMembershipChange() throws Exception {
    Duration never = Duration.ofMinutes(1);
    try (StoreCluster cluster =
        StoreCluster.start(root, config -> config.withElectionTimeout(never, never))) {
      await()
          .atMost(LIMIT)
          .until(
              () -> cluster.nodes().stream().allMatch(node -> node.status().waitsFor().isEmpty()));
      List<RaftPeer> peers = new ArrayList<>();
      for (Member member : cluster.members()) {
        peers.add(
            RaftPeer.newBuilder()
                .setId(saved(member.id(), "peer"))
                .setAddress(member.address())
                .build());
      }
      RaftGroupId group = RaftGroupId.valueOf(UUID.fromString(saved("n1", "group")));
      AppendEntriesRequestProto first =
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(
                  RaftRpcRequestProto.newBuilder()
                      .setRequestorId(peers.get(1).getId().toByteString())
                      .setReplyId(peers.get(0).getId().toByteString())
                      .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
              .setLeaderTerm(1)
              .setLeaderCommit(-1)
              .addEntries(configuration(0, peers))
              .build();
      AppendEntriesRequestProto second =
          first.toBuilder()
              .setPreviousLog(TermIndex.valueOf(1, 0).toProto())
              .setEntries(0, configuration(1, peers))
              .build();

      send(cluster.member("n1"), first);
      send(
          cluster.member("n1"),
          second.toBuilder().addEntries(configuration(2, peers.subList(0, 2))).build());
      send(cluster.member("n1"), second);

      await()
          .during(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(10))
          .untilAsserted(() -> assertThat(cluster.node("n1").status().members()).hasSize(2));
    }
  }

  private String saved(String node, String key) throws IOException {
    Properties identity = new Properties();
    try (var reader = Files.newBufferedReader(root.resolve(node).resolve("node.properties"))) {
      identity.load(reader);
    }
    return identity.getProperty(key);
  }

  private static LogEntryProto configuration(long index, List<RaftPeer> voters) {
    return LogEntryProto.newBuilder()
        .setTerm(1)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(voters)))
        .build();
  }

  /** Retries until the follower, which may still be starting, accepts the request. */
  private static void send(Member to, AppendEntriesRequestProto request) {
    ManagedChannel channel = new MemberChannels("n2", Optional.empty()).open(to);
    try {
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(
              () ->
                  ClientCalls.blockingUnaryCall(
                          channel,
                          RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                          CallOptions.DEFAULT,
                          request)
                      .getServerReply()
                      .getSuccess());
    } finally {
      channel.shutdownNow();
    }
  }
}
