package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.OPEN;
import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static io.leasehold.store.member.port.clients.Requests.propose;
import static io.leasehold.store.member.port.clients.Requests.read;
import static io.leasehold.store.member.port.clients.Requests.session;
import static io.leasehold.store.member.port.clients.Requests.watch;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A client at a limit gets an error, and it and the others keep renewing. */
final class ClientLimitsTest {

  private final FakeMember member =
      new FakeMember(config ->
          config.withMaxConnections(2).withMaxSessionsPerClient(2).withMaxLeasesPerClient(2));
  private final FakeClient client = member.connect("a").open();

  @Test
  void unknownFieldsAreNotRetained() {
    ByteString unknown = ByteString.copyFromUtf8("x1"); // field 15, a varint
    assertThat(new RequestParser().parse(unknown.newInput()))
        .isEqualTo(Request.getDefaultInstance());
    ByteString large =
        propose(Batch.of(client.session, 1, Collections.nCopies(1_000, acquire("a"))))
            .getPropose()
            .getBatch();
    assertThat(RequestParser.isSafeToDecode(large)).isTrue();
    assertThat(RequestParser.isSafeToDecode(large.concat(unknown))).isFalse();
  }

  @Test
  void aFullPortAdmitsOnlyReconnects() {
    FakeClient second = member.connect("b");
    assertThat(member.connect("c").closed).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(member.connect("a").closed).isEmpty();
    assertThat(client.closed).contains(Status.Code.ABORTED);
    client.stream.onComplete();
    assertThat(member.hub.size()).isEqualTo(2);

    second.stream.onCancel();
    assertThat(member.connect("c").closed).isEmpty();
  }

  @Test
  void aStreamWithoutAHelloTimesOut() {
    FakeClient silent = new FakeClient(member, Optional.empty(), "b");
    member.time.advance(ClientStream.HELLO_TIMEOUT);
    assertThat(silent.closed).contains(Status.Code.UNAVAILABLE);
    assertThat(client.closed).isEmpty();
  }

  @Test
  void theLeaseLimitCountsWaitsAndSurvivesAReconnect() {
    member.connect("b").open().hold("taken");
    assertThat(client.call(acquire("a"), acquire("taken"), acquire("c")))
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Queued.class, Reply.Refused.class);

    FakeClient again = member.connect("a");
    assertRefused(again.call(acquire("c")).getFirst(), "limit of 2 leases");
    again.call(new Command.Leave("taken", 1));
    assertThat(again.hold("c")).isPositive();
  }

  @Test
  void aRetryAtTheLimitGetsTheStoredReply() {
    Batch batch = client.batch(acquire("a"), acquire("b"), acquire("c"));
    BatchReply first = client.propose(batch);
    assertThat(member.connect("a").propose(batch)).isEqualTo(first);
  }

  @Test
  void unansweredBatchAndItsRetryCountOnceTowardsTheLeaseLimit() {
    Batch batch = client.batch(acquire("a"), acquire("b"));
    member.partitioned = true;
    client.send(propose(batch));
    member.partitioned = false;
    assertThat(client.propose(batch).replies())
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Granted.class);
  }

  @Test
  void acquiresInFlightCountTowardsTheLeaseLimit() {
    member.partitioned = true;
    client.send(propose(client.batch(acquire("a"), acquire("b"))));
    member.partitioned = false;
    assertRefused(client.call(acquire("c")).getFirst(), "limit of 2 leases");
  }

  @Test
  void aRepeatedReleaseFreesOneLease() {
    client.hold("a");
    Batch release = client.batch(new Command.Release("b", client.hold("b")));
    client.propose(release);
    client.propose(release);
    assertThat(client.call(acquire("c"), acquire("d")))
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Refused.class);
  }

  @Test
  void acquiresAndReleasesBelowTheLimitDoNotRecountTheClientsRows() {
    for (int i = 0; i < 5; i++) {
      client.call(new Command.Release("a", client.hold("a")));
    }
    assertThat(member.counts).isOne();
  }

  @Test
  void theSessionLimitSurvivesAReconnect() {
    assertThat(openAnother(client, 1)).isEqualTo(BatchReply.Status.APPLIED);
    FakeClient again = member.connect("a");
    assertThat(openAnother(again, 2)).isEqualTo(BatchReply.Status.REFUSED);
    again.call(new Command.CloseSession());
    assertThat(openAnother(again, 3)).isEqualTo(BatchReply.Status.APPLIED);
  }

  private static BatchReply.Status openAnother(FakeClient through, int counter) {
    return through.propose(Batch.of(session("a", counter), 1, List.of(OPEN))).status();
  }

  @Test
  void clientsLeaveRoomInTheStoreForMembers() {
    member.totals = Optional.of(new StoreState(0, 0, 0, 44_000, 4_400_000));
    assertThat(openAnother(client, 1)).isEqualTo(BatchReply.Status.REFUSED);
    assertRefused(client.call(acquire("a")).getFirst(), "nearly full");
  }

  @Test
  void tooManyReadsDoNotPreventARenewal() {
    Request.Builder unreachable = read(Read.newBuilder().setIndex(Long.MAX_VALUE));
    for (int i = 0; i < ClientProtocol.IN_FLIGHT_MAX; i++) {
      client.send(unreachable);
    }
    assertThat(client.rejections).isEmpty();
    assertThat(client.ask(unreachable).getFailure().getCode()).isEqualTo(Failure.Code.LIMIT);
    assertThat(client.call()).isEmpty();
  }

  @Test
  void otherClientsRequestsDoNotPreventARenewal() {
    member.port.pendingBytes().set(PendingRequests.TOTAL_BYTES_MAX);
    assertThat(client.ask(propose(new byte[10_000])).getFailure().getCode())
        .isEqualTo(Failure.Code.LIMIT);
    assertThat(client.call()).isEmpty();
  }

  @Test
  void anUnansweredProposalTimesOutAsIndeterminate() {
    member.partitioned = true;
    client.send(propose(client.batch()));
    member.time.advance(ClientProposals.TIMEOUT);
    assertThat(client.last().getFailure().getMessage()).contains("not confirmed");
    assertThat(client.last().getFailure().getNotApplied()).isFalse();
    assertThat(member.port.pendingBytes()).hasValue(0);
  }

  @Test
  void watchesAreLimitedPerClient() {
    for (int i = 0; i < ClientProtocol.WATCHES_MAX; i++) {
      client.send(watch("w" + i, false));
    }
    assertThat(client.rejections).isEmpty();
    assertThat(client.ask(watch("more", true)).getFailure().getCode())
        .isEqualTo(Failure.Code.LIMIT);
    assertThat(member.connect("b").ask(watch("more", true)).hasFailure()).isFalse();
  }

  @Test
  void watchBeyondTheMembersLimitReceivesAllEventsUntilItEnds() {
    WatchIndex<Integer> index = new WatchIndex<>((_, _) -> {});
    for (int i = 0; i < WatchIndex.TOTAL_MAX; i++) {
      index.add(i, "a", false);
    }
    assertThat(index.add(-1, "b", false)).isTrue();
    assertThat(index.add(-2, "b", false)).isTrue();
    assertThat(watchers(index, "c")).containsOnly(-1, -2);

    index.remove(-1, "b", false);
    index.removeAll(-2);
    index.removeAll(0);
    assertThat(index.add(-1, "b", false)).isTrue();
    assertThat(watchers(index, "b")).containsOnly(-1);
    assertThat(watchers(index, "c")).isEmpty();
  }

  private static Set<Integer> watchers(WatchIndex<Integer> index, String name) {
    Set<Integer> clients = new HashSet<>();
    index.collect(name, clients);
    return clients;
  }
}
