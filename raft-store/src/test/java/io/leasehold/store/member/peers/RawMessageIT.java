package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.SingleNodes;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.codec.BatchCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invalid messages sent directly to a node's Raft port have no effect. */
final class RawMessageIT {

  private static final SessionId SESSION = new SessionId(1, 1);

  @TempDir Path root;
  private StoreConfig config;
  private StoreNode node;
  private MemberLink link;

  @BeforeEach
  void start() throws Exception {
    Member member = FreeMembers.named("n1");
    config = StoreConfig.of("raw", "n1", List.of(member), root.resolve("n1"));
    node = SingleNodes.start(config);
    RaftPeerId peer;
    try (MemberLink nonMember = link(member, "stranger")) {
      peer = nonMember.fetchInfo(Duration.ofSeconds(5)).get(10, TimeUnit.SECONDS).peer();
    }
    // Use the member's own id, because non-members are rejected.
    link = link(member, peer.toString());
    Batch opening =
        Batch.of(
            SESSION, 1, List.of(new Command.OpenSession("n1", Duration.ofMinutes(5).toNanos())));
    await("the only member is ready to lead")
        .atMost(Duration.ofSeconds(10))
        .ignoreExceptions()
        .until(
            () -> node.propose(opening, 0).toCompletableFuture().get(1, TimeUnit.SECONDS) != null);
  }

  private static MemberLink link(Member member, String from) {
    return new MemberLink(
        member, TestChannels.from(from, Optional.empty()), System::nanoTime, Runnable::run);
  }

  @AfterEach
  void stop() {
    link.close();
    node.close();
  }

  @Test
  void malformedBatchIsRejectedAndHasNoEffect() throws Exception {
    long before = node.status().appliedIndex();

    RaftClientReply reply = send(ByteString.copyFromUtf8("not a batch"));

    assertThat(reply.isSuccess()).isFalse();
    assertThat(reply.getException()).hasMessageContaining("malformed or unsupported batch");
    assertThat(node.status().appliedIndex()).isEqualTo(before);
    assertThat(node.status().failure()).isEmpty();
  }

  @Test
  void expiryFromTheNetworkIsRejected() throws Exception {
    long before = node.status().appliedIndex();
    Batch batch = Batch.ofStore(List.of(new Command.ExpireSession(SESSION)));

    RaftClientReply reply = send(bytes(batch));

    assertThat(reply.isSuccess()).isFalse();
    assertThat(reply.getException()).hasMessageContaining("only the leader itself");
    assertThat(node.status().appliedIndex()).isEqualTo(before);
  }

  @Test
  void oversizedBatchIsRejectedAndTheNextBatchSucceeds() throws Exception {
    RaftClientReply tooLarge = send(ByteString.copyFrom(new byte[BatchCodec.BYTES_MAX + 1]));
    RaftClientReply next = send(bytes(Batch.of(SESSION, 1_000, List.of())));

    assertThat(tooLarge.isSuccess()).isFalse();
    assertThat(next.isSuccess()).isTrue();
  }

  private static ByteString bytes(Batch batch) {
    return ByteString.copyFrom(new BatchCodec(Limits.DEFAULT).encode(batch));
  }

  private RaftClientReply send(ByteString bytes) throws Exception {
    PeerInfo node = link.fetchInfo(Duration.ofSeconds(1)).get(10, TimeUnit.SECONDS);
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(node.peer())
            .setGroupId(node.group().orElseThrow().getGroupId())
            .setCallId(1)
            .setMessage(Message.valueOf(bytes))
            .setType(RaftClientRequest.writeRequestType())
            .build();
    return link.send(request).get(10, TimeUnit.SECONDS);
  }
}
