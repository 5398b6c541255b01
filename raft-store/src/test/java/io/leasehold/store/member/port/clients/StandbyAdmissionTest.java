package io.leasehold.store.member.port.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.proto.ClientProtos.Ping;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Watch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A standby connection uses a slot only while no active client needs it. */
final class StandbyAdmissionTest {
  private final FakeMember member =
      new FakeMember(config -> config.withMaxConnections(2).withMaxLeasesPerClient(1));
  private final FakeClient client = member.connect("a").open();

  private FakeClient standby(String name) {
    Request.Builder hello = Requests.hello("test", name).setStandby(true);
    hello.getHelloBuilder().setMember("/");
    FakeClient standby = new FakeClient(member, Optional.empty(), name);
    standby.send(hello);
    return standby;
  }

  private static Request.Builder ping(boolean standby) {
    return Request.newBuilder().setPing(Ping.getDefaultInstance()).setStandby(standby);
  }

  @Test
  void fullPortEvictsAStandbyToAdmitAnActiveClientButNotAnotherStandby() {
    FakeClient first = standby("b");
    FakeClient second = standby("c");
    assertThat(first.closed).isEmpty();
    assertThat(second.closed).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(second.rejections).isEmpty();
    assertThat(member.hub.size()).isOne();

    assertThat(member.connect("d").closed).isEmpty();
    assertThat(first.closed).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(member.connect("e").closed).contains(Status.Code.RESOURCE_EXHAUSTED);
  }

  @Test
  void streamKeepsItsSlotOnlyWhileItIsInUse() {
    FakeClient standby = standby("b");
    standby.send(ping(false));
    assertThat(member.connect("c").closed).contains(Status.Code.RESOURCE_EXHAUSTED);

    standby.send(ping(true));
    assertThat(member.connect("c").closed).isEmpty();
  }

  @Test
  void aStandbyDoesNotReplaceTheStreamInUse() {
    assertThat(standby("a").closed).contains(Status.Code.UNAVAILABLE);
    assertThat(client.closed).isEmpty();
  }

  @Test
  void aStreamThatBecomesAStandbyLosesItsWatches() {
    client.send(Request.newBuilder().setWatch(Watch.newBuilder().setName("x")));
    client.send(ping(true));

    member.connect("b").open().hold("x");

    assertThat(client.events()).filteredOn(event -> event.name().equals("x")).isEmpty();
  }

  @Test
  void leasesAcquiredThroughAnotherMemberCountTowardsTheLimitWhenAStandbyBecomesActive() {
    client.send(ping(true));
    member.apply(client.batch(Requests.acquire("x")));

    assertThat(client.call(Requests.acquire("y")))
        .singleElement()
        .isInstanceOf(Reply.Refused.class);
  }

  @Test
  void aClosingMemberDoesNotWaitForStandbys() {
    FakeClient standby = standby("b");
    client.stream.onCancel();

    CompletableFuture<Void> drained = member.hub.drain("it is shutting down");
    member.time.runDue();

    assertThat(standby.closed).contains(Status.Code.UNAVAILABLE);
    assertThat(drained).isDone();
  }

  @Test
  void aPingShowsWhetherOtherClientsAreServed() {
    long before = client.ask(ping(false)).getCommits();
    assertThat(client.ask(ping(false)).getCommits()).isEqualTo(before);

    member.connect("b").open();

    assertThat(client.ask(ping(false)).getCommits()).isGreaterThan(before);
  }

  @Test
  void helloThatExcludesThisMemberIsRejectedAndLeavesTheActiveStreamOpen() {
    Request.Builder hello = Requests.hello("test", "a");
    hello.getHelloBuilder().setAvoidedMember("n1");
    FakeClient search = new FakeClient(member, Optional.empty(), "a");

    search.send(hello);

    assertThat(search.closed).contains(Status.Code.UNAVAILABLE);
    assertThat(client.closed).isEmpty();
  }
}
