package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Entry;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Outcome;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.ratis.LeaderClock;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's own entries: paced expiry and checkpoints of lease time. */
final class ExpiryProposerTest {

  private static final SessionId SESSION = new SessionId(1, 1);
  private static final SessionId WAITER = new SessionId(2, 2);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final Duration COMMIT = Duration.ofMillis(10);

  private final VirtualTime time = new VirtualTime();
  private final MapLeaseTable table = new MapLeaseTable();
  private final LeaseMachine machine = new LeaseMachine(Limits.DEFAULT);
  private final LeaderClock clock =
      new LeaderClock(new AlwaysLeading(), () -> table.state().leaseTimeNanos(), time);
  private final ExpiryProposer proposer =
      new ExpiryProposer(clock, question -> question.apply(table), this::propose, time);
  private final List<Long> proposedAtMillis = new ArrayList<>();
  private final List<Integer> sizes = new ArrayList<>();
  private Duration perCommand = Duration.ZERO;
  private long term = 1;

  @BeforeEach
  void openSession() {
    proposer.lead(table);
    run(1);
    send(List.of(new Command.OpenSession("n1", Duration.ofSeconds(30).toNanos())));
  }

  @Test
  void leaseExpiresWhenDueAndNotBefore() {
    Duration ttl = Duration.ofMillis(400);
    acquire(1, ttl);

    time.advance(ttl.minusNanos(1));
    assertThat(proposedAtMillis).isEmpty();
    assertThat(table.state().leases()).isEqualTo(1);

    time.advance(COMMIT.plusMillis(1));
    assertThat(table.state().leases()).isZero();
  }

  @Test
  void deadHoldersTtlKeepsRunningAcrossIdleRestarts() {
    acquire(1, Duration.ofSeconds(45));

    for (int i = 0; i < 5; i++) {
      assertThat(table.state().leases()).isEqualTo(1);
      proposer.follow();
      term++;
      proposer.lead(table);
      run(9);
      time.advance(COMMIT);
    }

    assertThat(table.state().leases()).isZero();
  }

  @Test
  void leaseTimeIsRecordedOnlyAfterAHolderMissesARenewal() {
    acquire(1, Duration.ofHours(1));
    for (int i = 0; i < 5; i++) {
      run(10);
      send(List.of());
    }
    assertThat(proposedAtMillis).isEmpty();

    run(20);

    assertThat(clock.read().nanos() - table.state().leaseTimeNanos())
        .isLessThanOrEqualTo(Duration.ofSeconds(1).toNanos());
  }

  @Test
  void massExpiryPausesForAsLongAsEachBatchTook() {
    acquire(1_500, Duration.ofSeconds(1));

    run(2);

    assertThat(table.state().leases()).isZero();
    assertThat(proposedAtMillis).startsWith(2_000L, 2_020L, 2_040L);
  }

  @Test
  void batchesGrowWhileFastAndShrinkWhenSlow() {
    perCommand = Duration.ofNanos(400_000);
    acquire(1_500, Duration.ofSeconds(1));

    run(4);

    assertThat(table.state().leases()).isZero();
    assertThat(sizes).startsWith(32, 64, 96, 128, 64, 96);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waiterIsServedByTheFirstEntryOfAClosedSessionsCleanUp(boolean leaderChanges) {
    acquire(1_500, Duration.ofHours(1));
    if (leaderChanges) {
      proposer.follow();
    }
    queueFor(List.of("lease-999"));

    send(List.of(new Command.AbandonSession()));
    if (leaderChanges) {
      term++;
      proposer.lead(table);
    }
    time.advance(COMMIT);

    assertThat(holderOf("lease-999")).isEqualTo(WAITER);
    run(2);
    assertThat(table.state().leases()).isOne();
  }

  @Test
  void waiterIsServedAtTheExpiryAheadOfManyOtherSessions() {
    for (int session = 0; session < 600; session++) {
      SessionId id = new SessionId(0, session);
      send(id, List.of(new Command.OpenSession("n1", Duration.ofSeconds(30).toNanos())));
      send(id, List.of(new Command.Acquire("other-" + session, "a", SECOND, 1, false, false)));
    }
    acquire(1_500, Duration.ofSeconds(1));
    queueFor(List.of("lease-999"));

    run(1);
    time.advance(COMMIT);

    assertThat(proposedAtMillis).containsExactly(2_000L);
    assertThat(holderOf("lease-999")).isEqualTo(WAITER);
  }

  @Test
  void manyHandOversDoNotStarveOtherExpiries() {
    SessionId small = new SessionId(0, 1);
    send(small, List.of(new Command.OpenSession("n1", Duration.ofSeconds(30).toNanos())));
    send(small, List.of(new Command.Acquire("small", "a", SECOND, 1, false, false)));
    acquire(500, Duration.ofSeconds(1));
    queueFor(IntStream.range(0, 500).mapToObj(i -> "lease-" + i).toList());

    run(1);
    time.advance(COMMIT);

    assertThat(table.lease("small")).isEmpty();
  }

  private void queueFor(List<String> names) {
    long hour = Duration.ofHours(1).toNanos();
    send(WAITER, List.of(new Command.OpenSession("n2", hour)));
    send(
        WAITER,
        names.stream()
            .<Command>map(name -> new Command.Acquire(name, "b", hour, 1, true, false))
            .toList());
  }

  private SessionId holderOf(String name) {
    return table.lease(name).orElseThrow().holder().session();
  }

  private void run(int seconds) {
    proposer.tick();
    for (int i = 0; i < 5 * seconds; i++) {
      time.advance(Duration.ofMillis(200));
      proposer.tick();
    }
  }

  private void acquire(int count, Duration ttl) {
    send(
        IntStream.range(0, count)
            .<Command>mapToObj(
                i -> new Command.Acquire("lease-" + i, "a", ttl.toNanos(), i, false, false))
            .toList());
  }

  private void send(List<Command> commands) {
    send(SESSION, commands);
  }

  private void send(SessionId session, List<Command> commands) {
    apply(Batch.of(session, table.appliedIndex() + 1, commands), clock.read());
  }

  private CompletableFuture<BatchReply> propose(Batch batch) {
    LeaderClock.Reading stamp = clock.read();
    proposedAtMillis.add(Duration.ofNanos(stamp.nanos()).toMillis());
    CompletableFuture<BatchReply> reply = new CompletableFuture<>();
    sizes.add(batch.commands().size());
    time.schedule(
        COMMIT.plus(perCommand.multipliedBy(batch.commands().size())),
        () -> reply.complete(apply(batch, stamp)));
    return reply;
  }

  private BatchReply apply(Batch batch, LeaderClock.Reading stamp) {
    long index = table.appliedIndex() + 1;
    Outcome outcome =
        machine.apply(table, batch, new Entry(index, term, stamp.nanos(), stamp.term(), 0));
    table.write(outcome.changes(), term, index);
    proposer.applied(outcome.changes());
    return outcome.reply();
  }

  private final class AlwaysLeading implements LeaderClock.Leadership {

    @Override
    public long term() {
      return term;
    }

    @Override
    public boolean isReady() {
      return true;
    }
  }
}
