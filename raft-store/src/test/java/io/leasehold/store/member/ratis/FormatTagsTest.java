package io.leasehold.store.member.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class FormatTagsTest {

  private static final RaftRpcRequestProto TO_N2 =
      RaftRpcRequestProto.newBuilder().setReplyId(ByteString.copyFromUtf8("n2")).build();

  private final FormatTags tags = new FormatTags();

  @Test
  void evenAHeartbeatIsTagged() {
    var heartbeat = AppendEntriesRequestProto.newBuilder().setServerRequest(TO_N2).build();

    assertThat(tags.prepare(heartbeat).getServerRequest().getReplyId().toStringUtf8())
        .isEqualTo("n2/3");
  }

  @Test
  void snapshotIsTagged() {
    var chunk = InstallSnapshotRequestProto.newBuilder().setServerRequest(TO_N2).build();

    assertThat(tags.prepare(chunk).getServerRequest().getReplyId().toStringUtf8())
        .isEqualTo("n2/3");
  }
}
