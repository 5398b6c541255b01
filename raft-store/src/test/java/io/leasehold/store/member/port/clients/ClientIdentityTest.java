package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.config.Quotas;
import io.leasehold.store.config.Resource;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Rights;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One identity's leak locks out neither other identities nor the admin. */
final class ClientIdentityTest {
  private static final Optional<String> JOBS = Optional.of("jobs");
  private static final Optional<String> SHOP = Optional.of("shop");
  private static final Set<String> ADMINS = Set.of("ops");

  private static FakeMember withQuotas(String rules) {
    return new FakeMember(port -> port.withAdmins(ADMINS).withQuotas(Quotas.parse(rules)));
  }

  private static BatchReply.Status open(FakeClient client) {
    return client.propose(client.batch(Requests.OPEN)).status();
  }

  @Test
  void leakedTimedLeasesLeaveRoomForAnotherApplicationAndTheAdmin() {
    FakeMember member = new FakeMember(port -> port.withAdmins(ADMINS));
    for (int run = 0; run < 160; run++) {
      if (run == 127 || run == 128) {
        assertThat(member.accounts.report().warnings()).hasSize(run - 127);
      }
      for (int i = 0; i < 250; i++) {
        SessionId id = Requests.session("run" + run, i);
        long index =
            member
                .apply(
                    Batch.of(
                        id,
                        1,
                        List.of(new Command.OpenSession("jobs/run" + run, Requests.TTL_NANOS))))
                .index();
        member.apply(Batch.of(id, index + 1, List.of(acquire(run + "-" + i))));
      }
    }
    FakeClient next = member.connect(JOBS, "next");
    assertThat(open(next)).isEqualTo(BatchReply.Status.REFUSED);
    assertThat(next.rejections)
        .singleElement()
        .asString()
        .contains("identity jobs has 40000", "client-quotas");
    assertThat(member.accounts.report().warnings())
        .singleElement()
        .asString()
        .contains("sessions", "identity jobs has 40000");

    assertThat(member.connect(SHOP, "shop").open().hold("cart")).isPositive();
    FakeClient admin = member.connect(Optional.of("ops"), "ops").open();
    Read.Builder page = Read.newBuilder();
    page.getPageBuilder().setLimit(10);
    assertThat(admin.ask(Requests.read(page)).hasFailure()).isFalse();
    admin.call(
        new Command.Revoke("0-0", member.table.lease("0-0").orElseThrow().token(), "leak", true));
    assertThat(member.accounts.report().used("jobs", Resource.LEASES)).isEqualTo(39_999);
  }

  @Test
  void leakedClientsLeaveRoomForAnotherApplicationAndTheAdmin() {
    FakeMember member = new FakeMember(port -> port.withMaxConnections(10).withAdmins(ADMINS));
    List<FakeClient> leaked =
        IntStream.range(0, 45).mapToObj(i -> member.connect(JOBS, "job" + i)).toList();

    assertThat(member.hub.size()).isEqualTo(10);
    assertThat(leaked.get(44).rejections)
        .singleElement()
        .asString()
        .contains("client-max-connections", "identity jobs has 10")
        .endsWith("use another member, or raise the client port's maxConnections");
    assertThat(member.connect(SHOP, "shop").open().hold("cart")).isPositive();
    assertThat(member.connect(Optional.of("ops"), "ops").closed).isEmpty();
    assertThat(member.accounts.report().warnings())
        .singleElement()
        .asString()
        .contains("identity jobs has 10");
  }

  @Test
  void plaintextCommandLineGetsAConnectionAndASessionFromAFullMember() {
    FakeMember member = new FakeMember(port -> port.withMaxConnections(1));
    member.connect("a");
    member.totals = Optional.of(new StoreState(0, 0, 0, 44_000, 0));
    assertThat(member.connect("b").closed).isPresent();
    assertThat(open(member.connect(Rights.TOOL_PREFIX + "c"))).isEqualTo(BatchReply.Status.APPLIED);
  }

  @Test
  void leaseQuotaSpansClientsAndPermitsRenewalsAndExchanges() {
    FakeMember member = withQuotas("jobs.leases=1");
    FakeClient first = member.connect(JOBS, "a").open();
    long token = first.hold("a");
    assertRefused(
        member.connect(JOBS, "b").open().call(acquire("b")).getFirst(),
        "jobs.leases in the members' client-quotas");
    assertThat(first.call()).isEmpty();
    assertThat(first.call(new Command.Release("a", token), acquire("c")))
        .hasExactlyElementsOfTypes(Reply.Released.class, Reply.Granted.class);
  }

  @Test
  void sessionsInFlightCountUntilTheyTimeOut() {
    FakeMember member = withQuotas("*.sessions=1");
    FakeClient first = member.connect(JOBS, "a");
    FakeClient second = member.connect(JOBS, "b");
    member.partitioned = true;
    first.send(Requests.propose(first.batch(Requests.OPEN)));
    member.partitioned = false;
    assertThat(open(second)).isEqualTo(BatchReply.Status.REFUSED);
    member.time.advance(ClientProposals.TIMEOUT);
    assertThat(open(second)).isEqualTo(BatchReply.Status.APPLIED);
  }

  @Test
  void reconnectAtTheQuotaCountsOnceAndLeavesNothingBehind() {
    FakeMember member = withQuotas("jobs.connections=1");
    FakeClient first = member.connect(JOBS, "a");
    first.send(Requests.watch("x", false));
    assertThat(member.connect(JOBS, "b").rejections)
        .singleElement()
        .asString()
        .contains("client-quotas", "use another member");
    FakeClient again = member.connect(JOBS, "a");
    again.send(Requests.watch("x", false));
    again.send(Requests.watch("x", false));
    first.stream.onComplete();
    assertThat(member.accounts.report().used("jobs", Resource.CONNECTIONS)).isOne();
    assertThat(member.accounts.report().used("jobs", Resource.WATCHES)).isOne();
    again.stream.onCancel();
    assertThat(member.accounts.report().identities()).isEmpty();
  }
}
