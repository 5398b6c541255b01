package io.leasehold.store.member.port.clients;

import static io.leasehold.store.member.port.clients.Requests.OPEN;
import static io.leasehold.store.member.port.clients.Requests.TTL_NANOS;
import static io.leasehold.store.member.port.clients.Requests.acquire;
import static io.leasehold.store.member.port.clients.Requests.assertRefused;
import static io.leasehold.store.member.port.clients.Requests.session;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.SessionRange;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that stays within its limits is never refused, and no client exceeds them by far. */
final class ClientQuotaTest {

  private static final int LEASES_MAX = 3;
  private static final Command CLOSE = new Command.CloseSession();

  private final FakeMember member =
      new FakeMember(port -> port.withMaxSessionsPerClient(3).withMaxLeasesPerClient(LEASES_MAX));
  private final Queue<Runnable> delayedProposals = new ArrayDeque<>();
  private final Queue<Runnable> delayedCounts = new ArrayDeque<>();
  private final ClientProposals proposals = connect();
  private boolean delayProposals;
  private boolean delayCounts;

  @BeforeEach
  void openSession() {
    call(0, OPEN);
  }

  @Test
  void leasesAreExchangedInOneBatchAtTheLimit() {
    call(0, acquire("a"), acquire("b"), acquire("0"));
    int counts = member.counts;

    for (int i = 0; i < 10; i++) {
      assertThat(call(0, release("" + i), acquire("" + (i + 1))))
          .hasExactlyElementsOfTypes(Reply.Released.class, Reply.Granted.class);
    }

    assertThat(member.counts).isEqualTo(counts);
    assertRefused(call(0, acquire("more")).getFirst(), "limit of 3 leases");
  }

  @Test
  void queuePositionIsExchangedInOneBatchAtTheLimit() {
    member.connect("b").open().hold("taken");
    call(0, acquire("a"), acquire("b"), acquire("taken"));

    assertThat(call(0, acquire("c"), new Command.Leave("taken", 1), acquire("d")))
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Left.class, Reply.Refused.class);
  }

  @Test
  void releasesThatFreeNothingCannotRaiseTheUseBeyondTwiceTheLimit() {
    for (int round = 1; round <= 20; round++) {
      List<Command> commands =
          new ArrayList<>(Collections.nCopies(round, new Command.Release("none", 1)));
      for (int i = 0; i < round; i++) {
        commands.add(acquire(round + "-" + i));
      }
      call(0, commands.toArray(Command[]::new));
    }

    assertThat(member.table.state().leases()).isEqualTo(2 * LEASES_MAX);
    assertRefused(call(0, release("1-0"), acquire("more")).get(1), "limit of 3 leases");
  }

  @Test
  void releasingLeasesAcquiredThroughAnotherMemberDoesNotRaiseTheLeaseLimit() {
    for (int i = 0; i < 5; i++) {
      member.apply(batch(0, acquire("elsewhere")));
      call(0, release("elsewhere"));
    }

    assertRefused(
        call(0, acquire("a"), acquire("b"), acquire("c"), acquire("d")).get(3), "limit of 3");
  }

  @Test
  void timedLeaseMovesToAnotherSessionAtTheLeaseLimit() {
    call(0, acquire("a"), acquire("b"));
    holdInSession(1);
    call(2, OPEN);

    assertThat(
            call(
                2,
                new Command.Acquire("timed-1", "owner", TTL_NANOS, 1, false, false),
                new Command.Acquire("timed-1", "owner", TTL_NANOS, 2, false, true)))
        .hasExactlyElementsOfTypes(Reply.HeldByOther.class, Reply.Granted.class);
  }

  @Test
  void closeInFlightMakesRoomForASessionAndALease() {
    call(0, acquire("a"));
    holdInSession(1);
    holdInSession(2);
    delayProposals = true;
    var _ = send(batch(1, CLOSE), 0);
    delayProposals = false;
    CompletableFuture<Response.Builder> opened = send(batch(3, OPEN), 0);
    CompletableFuture<Response.Builder> acquired = send(batch(0, acquire("b")), 0);

    delayedProposals.remove().run();

    assertThat(reply(opened).replies()).containsExactly(new Reply.SessionOpened());
    assertThat(reply(acquired).replies()).hasExactlyElementsOfTypes(Reply.Granted.class);
  }

  @Test
  void unansweredCloseDelaysABatchOnlyBriefly() {
    call(0, acquire("a"), acquire("b"));
    holdInSession(1);
    delayProposals = true;
    var _ = send(batch(1, CLOSE), 0);
    delayProposals = false;
    CompletableFuture<Response.Builder> acquired = send(batch(0, acquire("c")), 0);

    member.time.advance(Duration.ofSeconds(1));

    assertRefused(reply(acquired).replies().getFirst(), "limit of 3 leases");
  }

  @Test
  void batchThatCompletesWhileTheClientsLeasesAreRecountedIsCountedOnce() {
    call(0, acquire("a"));
    holdInSession(1);
    call(1, CLOSE);
    call(2, OPEN);
    delayProposals = true;
    var _ = send(batch(2, acquire("timed-2")), 0);
    delayProposals = false;
    delayCounts = true;
    CompletableFuture<Response.Builder> last = send(batch(0, acquire("b"), acquire("c")), 0);

    delayedProposals.remove().run();
    member.time.runDue();
    delayedCounts.remove().run();

    assertThat(reply(last).replies())
        .hasExactlyElementsOfTypes(Reply.Granted.class, Reply.Refused.class);
  }

  @Test
  void retryOfTheLastSessionsOpeningGetsTheStoredReply() {
    call(1, OPEN);
    Batch opening = batch(2, OPEN);
    BatchReply first = reply(send(opening, 0));

    assertThat(reply(send(opening, 1))).isEqualTo(first);
    assertThat(reply(send(batch(3, OPEN), 1)).status()).isEqualTo(BatchReply.Status.REFUSED);
    assertThat(member.table.sessions()).hasSize(3);
  }

  @Test
  void emptyRetryOfAnAcquireThatFailedOnAnotherMemberDoesNotRaiseTheLeaseLimit() {
    member.connect("b").open().hold("taken");
    call(0, acquire("a"), acquire("b"), acquire("c"));
    Batch elsewhere = batch(0, new Command.Acquire("taken", "owner", TTL_NANOS, 1, false, false));
    member.apply(elsewhere);

    assertThat(reply(send(new Batch(elsewhere.origin(), List.of()), 1)).replies())
        .hasExactlyElementsOfTypes(Reply.HeldByOther.class);

    assertRefused(call(0, acquire("more")).getFirst(), "limit of 3 leases");
  }

  @Test
  void retryWithoutCommandsGetsTheRejectionReasonOfTheOriginalBatch() {
    call(0, acquire("a"), acquire("b"), acquire("c"));
    Batch refused = batch(0, acquire("more"));
    var _ = send(refused, 0);

    BatchReply stored = reply(send(new Batch(refused.origin(), List.of()), 1));

    assertRefused(stored.replies().getFirst(), "limit of 3 leases");
  }

  private void holdInSession(int session) {
    call(session, OPEN);
    assertThat(call(session, acquire("timed-" + session)))
        .hasExactlyElementsOfTypes(Reply.Granted.class);
  }

  private Command release(String name) {
    return new Command.Release(name, member.table.lease(name).orElseThrow().token());
  }

  private Batch batch(int session, Command... commands) {
    return Batch.of(session("a", session), member.table.appliedIndex() + 1, List.of(commands));
  }

  private List<Reply> call(int session, Command... commands) {
    BatchReply reply = reply(send(batch(session, commands), 0));
    assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
    return reply.replies();
  }

  private CompletableFuture<Response.Builder> send(Batch batch, int attempt) {
    CompletableFuture<Response.Builder> response =
        proposals.propose(Requests.propose(batch).getProposeBuilder().setAttempt(attempt).build());
    member.time.runDue();
    return response;
  }

  private BatchReply reply(CompletableFuture<Response.Builder> response) {
    member.time.runDue();
    assertThat(response).isCompleted();
    return Requests.reply(response.join().build());
  }

  private ClientProposals connect() {
    PortContext port = member.port;
    byte[] secret = Requests.hello("test", "a").getHello().getSecret().toByteArray();
    return new ClientProposals(
        new PortContext(
            port.store(),
            new DelayingBackend(),
            port.accounts(),
            port.loop(),
            port.timer(),
            port.reader(),
            count -> {
              if (delayCounts) {
                delayedCounts.add(count);
              } else {
                count.run();
              }
            },
            new AtomicLong()),
        new CommandPolicy(
            SessionRange.derive(secret), port.accounts().rights(Optional.empty()), "a", LEASES_MAX),
        new ClientWork(member.hub.budget, "a"),
        new ProposalOrder(),
        _ -> {});
  }

  private final class DelayingBackend implements Backend {

    @Override
    public Optional<String> clusterId() {
      return member.clusterId();
    }

    @Override
    public CompletionStage<BatchReply> propose(Batch batch, Duration maxDelay) {
      return CompletableFuture.supplyAsync(
          () -> member.apply(batch), delayProposals ? delayedProposals::add : Runnable::run);
    }

    @Override
    public CompletionStage<Long> confirmRead() {
      return member.confirmRead();
    }

    @Override
    public CompletionStage<LeaseStore.Reading> readAt(long index) {
      return member.readAt(index);
    }

    @Override
    public Subscription watch(LeaseStore.Watcher watcher) {
      return member.watch(watcher);
    }

    @Override
    public StoreStatus status() {
      return member.status();
    }

    @Override
    public StoreState state() {
      return member.state();
    }

    @Override
    public Optional<String> clientAddress(String id) {
      return member.clientAddress(id);
    }

    @Override
    public Usage usage(SessionRange client) {
      return member.usage(client);
    }
  }
}
