package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.OPEN;
import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static io.leasehold.store.member.port.clients.Requests.hello;
import static io.leasehold.store.member.port.clients.Requests.propose;
import static io.leasehold.store.member.port.clients.Requests.read;
import static io.leasehold.store.member.port.clients.Requests.watch;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A client is confined to its own sessions and identity. */
final class ClientRightsTest {

  private final FakeMember member =
      new FakeMember(config -> config.withRevokers(Set.of("ops", "client")));

  @Test
  void aStreamNeedsAValidHelloForThisCluster() {
    assertThat(greet(watch("a", false))).contains(Status.Code.INVALID_ARGUMENT);
    assertThat(greet(hello("test", "ops/a"))).contains(Status.Code.INVALID_ARGUMENT);
    assertThat(greet(hello("test", "a\nb"))).contains(Status.Code.INVALID_ARGUMENT);
    assertThat(greet(hello("other", "a"))).contains(Status.Code.FAILED_PRECONDITION);
    assertThat(member.hub.size()).isZero();
    assertThat(greet(hello("", "a"))).isEmpty();
  }

  private Optional<Status.Code> greet(Request.Builder first) {
    FakeClient client = new FakeClient(member, Optional.empty(), "a");
    client.send(first);
    return client.closed;
  }

  @Test
  void aClientCannotPoseAsAMember() {
    member.connect("n1").open();
    assertThat(member.table.sessions()).extracting(Session::node).containsExactly("client/n1");
  }

  @Test
  void foreignSessionsAndTheLeadersCommandsNeverReachTheLog() {
    FakeClient other = member.connect("other").open();
    FakeClient client = member.connect("a").open();
    long index = member.table.appliedIndex();

    for (Request.Builder request :
        List.of(
            propose(other.batch(new Command.CloseSession())),
            propose(Batch.ofStore(List.of())),
            propose(client.batch(new Command.Expire("a", other.session, 1))),
            propose(client.batch(new Command.ExpireSession(other.session))),
            propose(client.batch(new Command.Reconcile(), new Command.Reconcile())),
            read(
                Read.newBuilder()
                    .setClaims(ClientCodec.claimsQuery(other.session, Optional.empty(), 1))))) {
      assertThat(client.ask(request).getFailure().getCode()).isEqualTo(Failure.Code.DENIED);
    }

    assertThat(member.table.appliedIndex()).isEqualTo(index);
    assertThat(client.rejections).hasSize(6);
  }

  @Test
  void malformedRequestFailsWithoutEndingTheStream() {
    FakeClient client = member.connect("a").open();
    for (Request.Builder request :
        List.of(
            propose(new byte[] {-1}),
            Request.newBuilder(),
            hello("test", "b"),
            watch("x".repeat(513), false),
            read(Read.newBuilder().setFind("x".repeat(5_000))),
            read(Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(0))),
            read(
                Read.newBuilder()
                    .setPage(Read.Page.newBuilder().setLimit(ClientProtocol.ROWS_MAX + 1))))) {
      assertThat(client.ask(request).getFailure().getCode()).isEqualTo(Failure.Code.INVALID);
    }
    assertThat(client.hold("a")).isPositive();
  }

  @Test
  void revokingNeedsTheRightButTheRestOfTheBatchDoesNot() {
    Command revoke =
        new Command.Revoke("a", member.connect("holder").open().hold("a"), "why", true);
    for (FakeClient client :
        List.of(member.connect("ops"), member.connect(Optional.of("billing"), "b"))) {
      List<Reply> replies = client.open().call(revoke, acquire("a"));
      assertRefused(replies.get(0), "no right to revoke");
      assertThat(replies.get(1)).isEqualTo(new Reply.Queued());
    }
    assertThat(member.connect(Optional.of("ops"), "c").open().call(revoke))
        .containsExactly(new Reply.Revoked());
  }

  @Test
  void theWildcardLetsPlaintextClientsRevoke() {
    FakeClient client =
        new FakeMember(config -> config.withRevokers(Set.of("*"))).connect("a").open();
    assertThat(client.call(new Command.Revoke("a", client.hold("a"), "why", true)))
        .containsExactly(new Reply.Revoked());
  }

  @Test
  void aClientReclaimsOnlyFromItsOwnIdentity() {
    SessionId embedded = new SessionId(1, 1);
    member.apply(Batch.of(embedded, 1, List.of(OPEN)));
    member.apply(Batch.of(embedded, 2, List.of(acquire("member"))));
    member.connect(Optional.of("n10"), "a").open().hold("other");
    member.connect(Optional.of("n1"), "b").open().hold("own");

    List<Reply> replies =
        member
            .connect(Optional.of("n1"), "c")
            .open()
            .call(
                acquire("member").withReclaim(true, ""),
                acquire("other").withReclaim(true, "n10/"),
                acquire("own").withReclaim(true, ""));

    assertThat(replies)
        .hasExactlyElementsOfTypes(Reply.Queued.class, Reply.Queued.class, Reply.Granted.class);
  }
}
