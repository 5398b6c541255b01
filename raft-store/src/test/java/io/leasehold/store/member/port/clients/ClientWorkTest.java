package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.store.member.port.admission.WorkBudget;
import io.leasehold.store.protocol.Work;
import io.leasehold.store.protocol.proto.ClientProtos.Failure;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A port whose budget is spent still serves renewals, single releases and probes. */
final class ClientWorkTest {

  private final FakeMember member = new FakeMember(config -> config.withWorkMax(1));
  private final FakeClient flood = member.connect("flood").open();
  private final FakeClient holder = member.connect("holder").open();

  @Test
  void renewalsConfirmsAndReleasesPassWhileAcquiresAreRejected() {
    long token = holder.hold("a");
    sendUnanswered(1, acquire("b"));

    assertThat(holder.call()).isEmpty();
    assertThat(holder.call(Placeholders.BARRIER)).hasOnlyElementsOfType(Reply.NotHeld.class);
    assertThat(holder.call(new Command.Confirm("a", token))).hasSize(1);
    assertThat(holder.call(new Command.Release("a", token)))
        .containsOnly(new Reply.Released(token));
    holder.send(propose(holder.batch(acquire("c"))));
    assertRejected(holder);

    member.time.advance(ClientProposals.TIMEOUT);
    assertThat(holder.call(acquire("c"))).hasOnlyElementsOfType(Reply.Granted.class);
  }

  @Test
  void onlyAMemberThatCommitsAsksItsClientsToBackOff() {
    sendUnanswered(1, acquire("b"));
    holder.send(propose(holder.batch(acquire("a"))));
    assertRejected(holder);
    assertThat(holder.last().getFailure().getBackOff()).isTrue();

    holder.send(propose(holder.batch(acquire("a"))));
    assertRejected(holder);
    assertThat(holder.last().getFailure().getBackOff()).isFalse();
  }

  @Test
  void acquiresThatALaterBatchOfTheirSessionHasPassedHaveNoEffect() {
    Command[] large = new Command[8];
    Arrays.setAll(large, i -> acquire("b" + i));
    Batch acquires = holder.batch(large);
    List<Subscription> busy = new ArrayList<>();
    var _ =
        member.hub.budget.admit(
            Work.of(acquires), "other", new WorkBudget.Demand(), busy::add, _ -> {});
    holder.send(propose(acquires));

    long next = acquires.origin().orElseThrow().sequence() + 1;
    holder.propose(Batch.of(holder.session, next, List.of()));
    busy.forEach(Subscription::close);
    member.time.advance(Duration.ofSeconds(1));

    assertThat(Requests.reply(holder.last()).status()).isEqualTo(BatchReply.Status.STALE);
    assertThat(member.table.leases()).isEmpty();
  }

  @Test
  void floodOfRenewalsIsLimited() {
    sendUnanswered(ClientWork.RENEWALS_MAX + 2);

    assertRejected(flood);
    assertThat(holder.call()).isEmpty();
  }

  @Test
  void floodOfClosesDelaysNoAcquire() {
    sendUnanswered(2, new Command.CloseSession());

    assertThat(holder.hold("a")).isPositive();
    assertRejected(flood);
  }

  @Test
  void listingsDelayNoReadOfOneLease() {
    var _ =
        member.hub.budget.admit(
            Work.listing(1, 1), "other", new WorkBudget.Demand(), _ -> {}, _ -> {});
    flood.send(Requests.read(Read.newBuilder().setPage(Read.Page.newBuilder().setLimit(100))));

    assertThat(flood.ask(Requests.read(Read.newBuilder().setFind("a"))).hasLeases()).isTrue();
    assertRejected(flood);
  }

  private void sendUnanswered(int times, Command... commands) {
    member.partitioned = true;
    for (int i = 0; i < times; i++) {
      flood.send(propose(flood.batch(commands)));
    }
    member.partitioned = false;
  }

  private void assertRejected(FakeClient client) {
    member.time.advance(Duration.ofSeconds(2));
    Failure failure = client.last().getFailure();
    assertThat(failure.getMessage()).contains("work-max (1)");
    assertThat(failure.getCode()).isEqualTo(Failure.Code.LIMIT);
    assertThat(failure.getNotApplied()).isTrue();
  }
}
