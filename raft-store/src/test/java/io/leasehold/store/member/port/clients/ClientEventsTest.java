package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.TTL_NANOS;
import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.read;
import static io.leasehold.store.member.port.clients.Requests.watch;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Holder;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.codec.ClientCodec;
import io.leasehold.store.protocol.proto.ClientProtos.Endpoint;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Pushed events, their order relative to reads, and clients that stop reading. */
final class ClientEventsTest {

  private static final Event LARGE =
      new Event.Released("x".repeat(500), new Holder(new SessionId(1, 1), "n1", "o"), 1);

  private final FakeMember member = new FakeMember(config -> config);
  private final FakeClient client = member.connect("a").open();
  private final FakeClient observer = member.connect("b");

  @Test
  void aClientReceivesWatchedEventsOnceAndNoneThatItsRepliesReport() {
    observer.send(watch("jobs/", true));
    observer.send(watch("jobs/1", false));
    observer.send(watch("leader", false));
    client.call(
        acquire("jobs/1"),
        acquire("jobs/"),
        acquire("jobs"),
        acquire("leader"),
        acquire("leaders"));
    observer.send(Request.newBuilder().setUnwatch(watch("jobs/", true).getWatch()));
    client.hold("jobs/2");

    assertThat(observer.events())
        .extracting(Event::name)
        .containsExactly("jobs/1", "jobs/", "leader");
    assertThat(client.events()).noneMatch(Event.Granted.class::isInstance);
  }

  @Test
  void aWatchThatStartsDuringAnEntryReceivesItsEvent() {
    member.apply(client.batch(acquire("a")), () -> observer.send(watch("a", false)));
    member.time.runDue();

    assertThat(observer.events()).singleElement().isInstanceOf(Event.Granted.class);
  }

  @Test
  void theOnlyClientReceivesTheEventOfAnEntryDuringWhichItStarts() {
    client.stream.onCancel();
    observer.stream.onCancel();
    assertThat(member.hub.size()).isZero();
    FakeClient late = new FakeClient(member, Optional.empty(), "late");

    member.apply(
        client.batch(acquire("a")),
        () -> {
          late.send(Requests.hello("test", "late"));
          late.send(watch("a", false));
        });
    member.time.runDue();

    assertThat(late.events()).singleElement().isInstanceOf(Event.Granted.class);
  }

  @Test
  void aHandOverIsPushed() {
    long token = observer.open().hold("a");
    client.call(new Command.Acquire("a", "waiter", TTL_NANOS, 1, true, false));
    observer.call(new Command.Release("a", token));

    assertThat(client.events()).filteredOn(Event.Granted.class::isInstance).hasSize(1);
  }

  @Test
  void anIdleClientLearnsOfAnElectionWithItsNextResponse() {
    client.received.clear();
    member.hub.leaderChanged(Optional.of("n1"));
    member.time.runDue();
    assertThat(client.received).isEmpty();

    client.call();
    assertThat(client.received)
        .extracting(Response::getBodyCase)
        .containsExactly(Response.BodyCase.TOPOLOGY, Response.BodyCase.REPLY);
  }

  @Test
  void aHelloForAnotherMemberLeavesTheOlderStreamOpen() {
    FakeClient first = member.connect("mover");
    FakeClient second = new FakeClient(member, Optional.empty(), "mover");
    Request.Builder hello = Requests.hello("test", "mover");
    hello.getHelloBuilder().setMember("n2");
    second.send(hello);

    assertThat(second.closed).contains(Status.Code.UNAVAILABLE);
    assertThat(second.rejections).isEmpty();
    assertThat(first.open().hold("a")).isPositive();
  }

  @Test
  void aReadFollowsTheEventsUpToItsIndex() {
    client.send(watch("a", false));
    client.received.clear();
    long index = member.apply(client.batch(acquire("a"))).index();
    client.send(read(Read.newBuilder().setIndex(index)));
    assertThat(client.received)
        .extracting(Response::getBodyCase)
        .containsExactly(Response.BodyCase.EVENTS, Response.BodyCase.BODY_NOT_SET);
  }

  @Test
  void readsMatchTheTable() {
    client.call(
        new Command.Acquire("a", "owner", TTL_NANOS, 1, false, false, "value", ""),
        acquire("b"),
        acquire("c"));
    observer.open().call(acquire("a"));
    Response all = client.ask(read(Read.newBuilder().setAll(Read.All.getDefaultInstance())));
    assertThat(ClientCodec.leases(all.getLeases()))
        .isEqualTo(member.table.leases().stream().map(LeaseReading::withoutQueue).toList());

    Optional<Claim> after = member.claims(client.session, Optional.empty(), 1).next();
    Response claims =
        client.ask(
            read(Read.newBuilder().setClaims(ClientCodec.claimsQuery(client.session, after, 1))));
    assertThat(ClientCodec.claims(client.session, claims.getClaims()))
        .isEqualTo(member.claims(client.session, after, 1));
  }

  @Test
  void queriesWaitWhileTheClientIsNotReading() {
    client.reading = false;
    client.send(read(Read.newBuilder().setFind("a")));
    assertThat(member.queries).isZero();
    client.reading = true;
    client.stream.onReady();
    member.time.runDue();
    assertThat(client.last().hasLeases()).isTrue();
  }

  @Test
  void installedSnapshotNotifiesClientsOfMissedEvents() {
    member.hub.replaced(9);
    member.time.runDue();
    assertThat(observer.last().getGapIndex()).isEqualTo(9);
  }

  @Test
  void portThatFallsBehindReportsMissedEventsAndDeliversLaterOnes() {
    observer.send(watch("", true));
    member.hub.applied(8, Collections.nCopies(ClientHub.UNROUTED_MAX, LARGE));
    publish(9, 1);
    assertThat(observer.last().getGapIndex()).isEqualTo(9);
    publish(10, 1);
    assertThat(observer.events()).containsExactly(LARGE);
  }

  @Test
  void backlogForManyWatchersIsSkippedUntilTheirBudgetHasRecovered() {
    watchWith(FanOutBudget.FREE_RECIPIENTS + 1);
    member.sendTime = FanOutBudget.BURST;

    publishBacklog(8, 9, 10);
    assertThat(observer.received).extracting(Response::getGapIndex).containsExactly(0L, 9L, 0L);

    member.sendTime = Duration.ZERO;
    member.busyNanos += FanOutBudget.BURST.toNanos() * FanOutBudget.SHARE;
    publishBacklog(11, 12, 13);
    assertThat(observer.events()).hasSize(3);
  }

  @Test
  void backlogForFewWatchersIsNeverSkipped() {
    watchWith(FanOutBudget.FREE_RECIPIENTS);
    member.sendTime = FanOutBudget.BURST;

    publishBacklog(8, 9, 10);

    assertThat(observer.events()).hasSize(3);
  }

  private void watchWith(int watchers) {
    observer.send(watch("", true));
    for (int i = 1; i < watchers; i++) {
      member.connect("watcher" + i).send(watch("", true));
    }
  }

  private void publishBacklog(long... indexes) {
    observer.received.clear();
    for (long index : indexes) {
      member.hub.applied(index, List.of(LARGE));
    }
    member.time.runDue();
  }

  private void publish(long index, int events) {
    member.hub.applied(index, Collections.nCopies(events, LARGE));
    member.time.runDue();
  }

  @Test
  void clientThatStopsReadingIsDisconnectedWithoutAffectingOthers() {
    client.send(watch("", true));
    observer.send(watch("", true));
    observer.reading = false;
    publish(2, 4_500);
    publish(3, 4_500);
    assertThat(observer.closed).isEmpty();
    publish(4, 1);

    assertThat(observer.closed).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(client.last().getEvents().getIndex()).isEqualTo(4);
    assertThat(observer.disconnected).isFalse();
    member.time.advance(Outbound.CLOSE_TIMEOUT);
    assertThat(observer.disconnected).isTrue();
  }

  @Test
  void exceedingTheTotalSendBufferLimitDisconnectsOnlyStalledClients() {
    client.send(watch("", true));
    List<FakeClient> stalled =
        IntStream.range(0, 32).mapToObj(i -> member.connect("s" + i)).toList();
    for (FakeClient each : stalled) {
      each.send(watch("", true));
      each.reading = false;
    }
    publish(2, 2_000);

    long fitting = Outbound.TOTAL_BYTES_MAX / client.last().getSerializedSize();
    assertThat(stalled.stream().filter(each -> !each.disconnected).count())
        .isEqualTo(fitting)
        .isLessThan(32);
    assertThat(client.closed).isEmpty();
  }

  @Test
  void clientsLearnOfTopologyChangesAndOfAStop() {
    member.addresses.put("n2", "two:7");
    member.time.advance(TopologyFeed.POLL_INTERVAL);
    assertThat(client.last().getTopology().getMembersList())
        .extracting(Endpoint::getAddress)
        .containsExactly("one:7", "two:7");

    member.leader = Optional.empty();
    member.hub.leaderChanged(member.leader);
    member.time.runDue();
    assertThat(member.connect("waiting").last().getWelcome().getTopology().getNotReady())
        .contains("no leader");
    client.call();
    member.leader = Optional.of("n2");
    member.hub.leaderChanged(member.leader);
    member.time.runDue();
    assertThat(client.last().getTopology().getLeader()).isEqualTo("n2");

    member.hub.stopped("removed");
    member.time.runDue();
    assertThat(client.closed).contains(Status.Code.UNAVAILABLE);
    assertThat(member.connect("late").closed).contains(Status.Code.UNAVAILABLE);
  }
}
