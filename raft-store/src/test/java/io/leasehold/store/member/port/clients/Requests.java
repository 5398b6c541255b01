package io.leasehold.store.member.port.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.ReplyCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Hello;
import io.leasehold.store.protocol.proto.ClientProtos.Propose;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Builds the messages of test clients. */
public final class Requests {

  public static final long TTL_NANOS = Duration.ofMinutes(5).toNanos();

  /** Opens a session under a member's node name, which the client port must overwrite. */
  public static final Command OPEN = new Command.OpenSession("n1", TTL_NANOS);

  private Requests() {}

  private static byte[] secret(String name) {
    return Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), ClientProtocol.SECRET_BYTES);
  }

  public static SessionId session(String name, int counter) {
    return SessionRange.derive(secret(name)).id(counter);
  }

  public static Request.Builder hello(String cluster, String name) {
    return Request.newBuilder()
        .setHello(
            Hello.newBuilder()
                .setCluster(cluster)
                .setName(name)
                .setSecret(ByteString.copyFrom(secret(name))));
  }

  public static Request.Builder propose(Batch batch) {
    return propose(new BatchCodec(Limits.DEFAULT).encode(batch));
  }

  public static Request.Builder propose(byte[] batch) {
    return Request.newBuilder()
        .setPropose(Propose.newBuilder().setBatch(ByteString.copyFrom(batch)));
  }

  public static Request.Builder read(Read.Builder read) {
    return Request.newBuilder().setRead(read);
  }

  public static Request.Builder watch(String name, boolean prefix) {
    return Request.newBuilder().setWatch(Watch.newBuilder().setName(name).setPrefix(prefix));
  }

  public static Command.Acquire acquire(String name) {
    return new Command.Acquire(name, "owner", TTL_NANOS, 1, true, false);
  }

  public static BatchReply reply(Response response) {
    assertThat(response.hasReply()).as("%s", response).isTrue();
    return new ReplyCodec().decode(response.getReply().asReadOnlyByteBuffer());
  }

  public static void assertRefused(Reply reply, String reason) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Refused.class, refused -> assertThat(refused.reason()).contains(reason));
  }
}
