package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.internal.queue.QueueView;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.protocol.proto.ClientProtos.Read;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import io.leasehold.store.protocol.proto.ClientProtos.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The turns that a member pushes to the waiters of a semaphore with one permit. */
final class FollowedQueuesTest {

  private static final String QUEUE = "s/permits#";
  private static final String SLOT = "s/permits/0";

  private final FakeMember member = new FakeMember(config -> config);
  private final FakeClient holder = member.connect("holder").open();
  private final long permit = holder.hold(SLOT);

  private record Waiter(FakeClient client, String name, long ticket) {

    boolean follow() {
      return client.ask(request(QUEUE, ticket)).getFollowed();
    }

    List<Turn> turns() {
      return client.received.stream().filter(Response::hasTurn).map(Response::getTurn).toList();
    }

    void leave() {
      client.call(new Command.Release(name, ticket));
    }
  }

  private static Request.Builder request(String queue, long ticket) {
    return read(
        Read.newBuilder().setFollow(Read.Follow.newBuilder().setQueue(queue).setTicket(ticket)));
  }

  private Waiter withTicket(int id) {
    FakeClient client = member.connect("w" + id).open();
    String name = QUEUE + "00" + id;
    Reply reply =
        client
            .call(new Command.Acquire(name, "w" + id, Requests.TTL_NANOS, 1, true, false))
            .getFirst();
    return new Waiter(client, name, ((Reply.Granted) reply).token());
  }

  private Waiter following(int id) {
    Waiter waiter = withTicket(id);
    assertThat(waiter.follow()).isTrue();
    return waiter;
  }

  private void releasePermit() {
    holder.call(new Command.Release(SLOT, permit));
  }

  private void revoke(String name, long token, boolean unsafe) {
    member.apply(holder.batch(new Command.Revoke(name, token, "test", unsafe)));
    member.time.runDue();
  }

  @Test
  void queueIsReadOnceAndEachWaiterGetsOneTurnInOrder() {
    List<Waiter> waiters = IntStream.range(0, 50).mapToObj(this::following).toList();
    assertThat(waiters).allMatch(waiter -> waiter.turns().isEmpty());

    releasePermit();
    for (int i = 0; i < waiters.size(); i++) {
      assertThat(waiters.get(i).turns()).map(Turn::getOthersWait).containsExactly(i < 49);
      assertThat(waiters.subList(i + 1, 50)).allMatch(waiter -> waiter.turns().isEmpty());
      waiters.get(i).leave();
    }

    assertThat(member.listings).isOne();
    var _ = following(50);
    assertThat(member.listings).as("the empty queue was forgotten").isEqualTo(2);
  }

  @Test
  void earlierTicketOfAClientThatWatchesKeepsItsPlace() {
    Waiter watching = withTicket(0);
    Waiter waiter = following(1);

    releasePermit();
    assertThat(waiter.turns()).isEmpty();
    watching.leave();

    assertThat(waiter.turns()).hasSize(1);
    assertThat(watching.turns()).isEmpty();
  }

  @Test
  void waiterWhoseSlotIsTakenGetsAnotherTurn() {
    Waiter waiter = following(0);
    releasePermit();

    holder.call(new Command.Release(SLOT, holder.hold(SLOT)));

    assertThat(waiter.turns()).hasSize(2);
  }

  @Test
  void changeAfterTheReadButBeforeItsResultIsApplied() {
    Waiter waiter = withTicket(0);
    member.afterListing = () -> member.apply(holder.batch(new Command.Release(SLOT, permit)));

    assertThat(waiter.follow()).isTrue();

    assertThat(waiter.turns()).hasSize(1);
  }

  @Test
  void lateEventThatTheReadIncludesIsSkipped() {
    Waiter waiter = withTicket(0);
    member.apply(
        holder.batch(new Command.Release(SLOT, permit)),
        () ->
            member.apply(holder.batch(acquire(SLOT)), () -> assertThat(waiter.follow()).isTrue()));
    member.time.runDue();

    assertThat(waiter.turns()).isEmpty();
  }

  @Test
  void revokedSlotIsFreeOnlyOnceItsGrantHasEnded() {
    Waiter waiter = following(0);

    revoke(SLOT, permit, false);
    assertThat(waiter.turns()).isEmpty();
    revoke(SLOT, permit, true);

    assertThat(waiter.turns()).hasSize(1);
  }

  @Test
  void revokedTicketLosesItsPlace() {
    Waiter revoked = following(0);
    Waiter next = following(1);

    revoke(revoked.name(), revoked.ticket(), false);
    releasePermit();

    assertThat(revoked.turns()).isEmpty();
    assertThat(next.turns()).hasSize(1);
  }

  @Test
  void queueIsReadAgainAfterAGap() {
    Waiter waiter = following(0);
    member.apply(
        holder.batch(new Command.Release(SLOT, permit)),
        () -> member.hub.replaced(member.table.appliedIndex()));
    member.time.runDue();
    assertThat(waiter.client().last().hasGapIndex()).isTrue();

    assertThat(waiter.follow()).isTrue();

    assertThat(waiter.turns()).hasSize(1);
  }

  @Test
  void queueIsReadAgainAfterATimeWithoutClients() {
    Waiter waiter = following(0);
    List.of(holder, waiter.client()).forEach(client -> client.stream.onCancel());
    member.apply(holder.batch(new Command.Release(SLOT, permit)));

    Waiter returned = new Waiter(member.connect("w0"), waiter.name(), waiter.ticket());

    assertThat(returned.follow()).isTrue();
    assertThat(returned.turns()).hasSize(1);
  }

  @Test
  void newStreamGetsTheTurnAlthoughTheOldOneAwaitedTheSameRead() {
    Waiter waiter = withTicket(0);
    List<Waiter> reconnected = new ArrayList<>();
    member.afterListing =
        () -> {
          FakeClient client = member.connect("w0");
          client.send(request(QUEUE, waiter.ticket()));
          reconnected.add(new Waiter(client, waiter.name(), waiter.ticket()));
        };
    waiter.client().send(request(QUEUE, waiter.ticket()));

    member.apply(holder.batch(new Command.Release(SLOT, permit)));
    member.time.runDue();

    assertThat(reconnected.getFirst().turns()).hasSize(1);
  }

  @Test
  void failedReadIsReportedAndNotKept() {
    Waiter waiter = withTicket(0);
    member.afterListing =
        () -> {
          throw new IllegalStateException("unreadable");
        };
    assertThat(waiter.client().ask(request(QUEUE, waiter.ticket())).hasFailure()).isTrue();

    member.afterListing = () -> {};

    assertThat(waiter.follow()).isTrue();
  }

  @Test
  void onlyTheHolderOfATicketGetsItsTurns() {
    Waiter waiter = following(0);

    assertThat(new Waiter(holder, waiter.name(), waiter.ticket()).follow()).isFalse();
    assertThat(new Waiter(holder, SLOT, permit).follow()).isFalse();
    releasePermit();

    assertThat(waiter.turns()).hasSize(1);
  }

  @Test
  void clientThatMayNotReadTheSlotsIsDeclined() {
    member.setRights(config -> config.withPrefixes(Map.of("*", Set.of(QUEUE))));

    assertThat(withTicket(0).follow()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s/", "s/permits#a", "s/permits#/permits#", "s/permits#/writer#"})
  void prefixOfNoQueueOrOfANestedOneIsDeclinedWithoutARead(String prefix) {
    long ticket = holder.hold(prefix + "001");

    assertThat(holder.ask(request(prefix, ticket)).getFollowed()).isFalse();
    assertThat(member.listings).isZero();
  }

  private void addTickets(int count) {
    IntStream.range(0, count).forEach(i -> member.apply(holder.batch(acquire(QUEUE + "00a" + i))));
  }

  @Test
  void waiterBehindTooManyIsRejected() {
    addTickets(QueueView.AHEAD_MAX);

    assertThat(following(0).turns()).isEmpty();
    assertThat(following(1).turns()).map(Turn::getRejected).containsExactly(true);
  }

  @Test
  void queueThatDoesNotFitInOneReadIsDeclined() {
    Waiter waiter = withTicket(0);
    addTickets(FollowedQueues.ROWS_MAX);

    assertThat(waiter.follow()).isFalse();
  }
}
