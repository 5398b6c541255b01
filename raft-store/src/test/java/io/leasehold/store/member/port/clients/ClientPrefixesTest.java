package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static io.leasehold.store.member.port.clients.Requests.watch;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rights by name, including members that disagree on them. */
final class ClientPrefixesTest {

  private final FakeMember member = new FakeMember(config -> config.withMaxLeasesPerClient(2));

  private FakeClient connect(UnaryOperator<ClientPortConfig> rights, String identity) {
    member.setRights(rights);
    return member.connect(Optional.of(identity), identity);
  }

  @Test
  void deniedAcquiresInABatchDoNotCountTowardsTheLeaseLimit() {
    assertThat(
            connect(ClientPrefixesTest::withRights, "a")
                .open()
                .call(acquire("a"), acquire("A/1"), acquire("a/1"), acquire("public/1")))
        .hasExactlyElementsOfTypes(
            Reply.Refused.class, Reply.Refused.class, Reply.Granted.class, Reply.Granted.class);
  }

  @Test
  void plaintextClientMayUseOnlyThePrefixesGrantedToAllClients() {
    member.setRights(ClientPrefixesTest::withRights);
    FakeClient client = member.connect("a").open();

    assertRefused(client.call(acquire("a/1")).getFirst(), "use TLS");
    assertThat(client.hold("public/1")).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, WatchIndex.TOTAL_MAX})
  void watchesSelectOnlyPermittedNamesEvenIfTheIndexIsFull(int otherWatches) {
    for (int i = 0; i < otherWatches / ClientProtocol.WATCHES_MAX; i++) {
      FakeClient other = member.connect("other" + i);
      IntStream.range(0, ClientProtocol.WATCHES_MAX)
          .forEach(n -> other.send(watch("n" + n, false)));
    }
    FakeClient client = connect(ClientPrefixesTest::withRights, "a");
    for (Request.Builder watch : List.of(watch("", true), watch("b/", true), watch("b/1", false))) {
      assertThat(client.ask(watch).hasFailure()).isFalse();
    }

    connect(ClientPrefixesTest::withRights, "admin")
        .open()
        .call(acquire("a/1"), acquire("b/1"), new Command.CloseSession());

    assertThat(client.events()).map(Event::name).containsExactly("a/1", "a/1");
  }

  @Test
  void healthProbeSucceedsWithoutShowingItsLease() {
    connect(ClientPrefixesTest::withRights, "admin").open().hold("leasehold/health");

    Response response =
        connect(ClientPrefixesTest::withRights, "a")
            .ask(Requests.read(Read.newBuilder().setFind("leasehold/health")));

    assertThat(response.getLeases().getIndex()).isPositive();
    assertThat(response.getLeases().getLeasesList()).isEmpty();
  }

  @Test
  void listingTheReadersOfAReadWriteLeaseWithoutTheRightIsDenied() {
    Read.Page.Builder readers =
        Read.Page.newBuilder().setPrefix("catalog/").setAfter("catalog/readers/").setLimit(9);

    assertThat(
            connect(ClientPrefixesTest::withRights, "a")
                .ask(Requests.read(Read.newBuilder().setPage(readers)))
                .getFailure()
                .getCode())
        .isEqualTo(Failure.Code.DENIED);
  }

  @Test
  void retryThroughAMemberThatDeniesTheNameStillReportsTheGrantAndItsRevocation() {
    FakeClient before = connect(UnaryOperator.identity(), "a").open();
    Batch batch = before.batch(acquire("b/1"));
    BatchReply granted = before.propose(batch);
    FakeClient after = connect(ClientPrefixesTest::withRights, "a");

    assertThat(after.propose(batch)).isEqualTo(granted);
    connect(ClientPrefixesTest::withRights, "admin")
        .open()
        .call(
            new Command.Revoke(
                "b/1", ((Reply.Granted) granted.replies().getFirst()).token(), "why", true),
            acquire("b/1"));
    assertThat(after.events()).hasExactlyElementsOfTypes(Event.Revoked.class);
  }

  @Test
  void deniedBatchRetriedThroughAPermittingMemberFailsButIsNotReportedAsDenied() {
    FakeClient before = connect(ClientPrefixesTest::withRights, "a").open();
    Batch batch = before.batch(acquire("b/1"));
    before.propose(batch);
    FakeClient after = connect(UnaryOperator.identity(), "a");
    Request.Builder retry = Requests.propose(batch);
    retry.getProposeBuilder().setAttempt(1);

    Reply.Refused stored = (Reply.Refused) Requests.reply(after.ask(retry)).replies().getFirst();

    assertThat(stored.reason()).contains("an earlier attempt lacked a right");
    assertThat(Placeholders.isDenial(stored.reason())).isFalse();
    assertThat(after.hold("b/1")).isPositive();
  }

  private static ClientPortConfig withRights(ClientPortConfig config) {
    return config
        .withAdmins(Set.of("admin"))
        .withPrefixes(
            Map.of(
                "a", Set.of("a/", "catalog/writer"), "client", Set.of(""), "*", Set.of("public/")));
  }
}
