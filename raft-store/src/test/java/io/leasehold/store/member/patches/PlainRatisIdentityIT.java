package io.leasehold.store.member.patches;

import static io.leasehold.store.member.patches.ScriptedPeer.at;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

/** Ratis trusts every caller and every reply. See {@link PlainServer}. */
final class PlainRatisIdentityIT extends PlainRatisFixture {

  @Test
  void serverVotesInTheNameOfAnotherPeer() throws IOException {
    RaftGroupMemberId other =
        RaftGroupMemberId.valueOf(RaftPeerId.valueOf("former n1"), n1.group.getGroupId());

    assertThat(n1.grants(new ScriptedPeer(n1.three.get(1).getId(), 1, other).vote(at(1, 0))))
        .isTrue();
  }

  @Test
  void anyClientCanRemoveTheGroup() throws IOException {
    try (RaftClient client =
        RaftClient.newBuilder()
            .setProperties(new RaftProperties())
            .setRaftGroup(n1.group)
            .build()) {
      client.getGroupManagementApi(n1.raft().getId()).remove(n1.group.getGroupId(), false, false);
    }

    assertThat(n1.raft().getGroupIds()).isEmpty();
  }

  @Test
  void exceptionInAReplyIsReadWithJavaDeserialization() {
    RaftClientReplyProto.Builder reply =
        ClientProtoUtils.toRaftClientReplyProto(
            RaftClientReply.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(n1.division().getMemberId())
                .setException(new ReadException("why"))
                .build())
            .toBuilder();
    reply
        .getReadExceptionBuilder()
        .setCause(ProtoUtils.writeObject2ByteString(new SendersChoice()));

    assertThat(ClientProtoUtils.toRaftClientReply(reply.build()).getException())
        .hasCauseInstanceOf(SendersChoice.class);
  }

  private static final class SendersChoice extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
