package io.leasehold.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.protocol.proto.ClientProtos.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Many remote clients wait for a semaphore or read-write lease, on three members. */
final class RemoteWaitersTest {

  /** In place of a permit count, selects the read-write lease, which every fourth caller writes. */
  private static final int READ_WRITE = 0;

  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final Duration WAIT = Duration.ofMinutes(5);
  private static final Duration MOMENT = Duration.ofMillis(200);
  private static final LeaseSettings SETTINGS = LeaseSettings.of("a/b#c", "pod", WAIT);

  private final World world = new World(1);
  private final SimulatedNetwork network = new SimulatedNetwork(world);
  private final SimulatedGroup group = new SimulatedGroup(world, network, MEMBERS);
  private final SimulatedProcess process = new SimulatedProcess(world, "c", 0, 1, 0);
  private final List<Response> responses = new ArrayList<>();

  RemoteWaitersTest() {
    network.setConditions(new SimulatedNetwork.Conditions(0, 0, 0, 0, 0, 0));
    for (String member : MEMBERS) {
      var _ = group.start(new SimulatedProcess(world, member, 0, 1, 0));
      group.port(member).tap = responses::add;
    }
    world.advance(Duration.ofSeconds(1));
  }

  private LeaseProvider connect() {
    return new SimulatedLeases(
        SimulatedDialer.startClient(group, process, ClientDriver.Options.DEFAULT));
  }

  private CompletableFuture<? extends HeldLease> call(LeaseProvider client, int permits, int i) {
    if (permits != READ_WRITE) {
      return LeaseSemaphore.of(client, SETTINGS, permits, process, world.random())
          .acquireAsync(WAIT)
          .toCompletableFuture();
    }
    ReadWriteLease lock = ReadWriteLease.of(client, SETTINGS, process, world.random());
    return (i % 4 == 0 ? lock.acquireWriteAsync(WAIT) : lock.acquireReadAsync(WAIT))
        .toCompletableFuture();
  }

  /** Returns the calls of new clients, which have arrived one after another. */
  private List<CompletableFuture<? extends HeldLease>> callInTurn(int count, int permits) {
    List<CompletableFuture<? extends HeldLease>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(call(connect(), permits, 0));
      world.advance(MOMENT);
    }
    return calls;
  }

  private void advanceUntil(BooleanSupplier condition) {
    for (int i = 0; i < 2_000 && !condition.getAsBoolean(); i++) {
      world.advance(Duration.ofMillis(10));
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"4, 30", "4, 300", "1, 100", "32, 100", "0, 30", "0, 300"})
  void waitersMessagesAndRowsDoNotGrowWithTheQueue(int permits, int waiters) {
    var holders = callInTurn(Math.max(1, permits), permits);
    List<LeaseProvider> clients = Stream.generate(this::connect).limit(waiters).toList();
    world.advance(MOMENT);
    responses.clear();

    var served =
        IntStream.range(0, waiters)
            .mapToObj(i -> call(clients.get(i), permits, i).thenCompose(HeldLease::release))
            .toArray(CompletableFuture<?>[]::new);
    world.advance(MOMENT);
    assertThat(served).noneMatch(CompletableFuture::isDone);
    holders.forEach(holder -> holder.join().release());
    advanceUntil(CompletableFuture.allOf(served)::isDone);

    assertThat(CompletableFuture.allOf(served)).isCompleted();
    int rows =
        responses.stream()
            .mapToInt(it -> it.getLeases().getLeasesCount() + it.getEvents().getEventsCount())
            .sum();
    assertThat(responses.size()).isLessThan(waiters * (permits == READ_WRITE ? 16 : 10));
    // A first listing has at most 10 rows, and that of a writer 100.
    assertThat(rows).isLessThan(waiters * (permits == READ_WRITE ? 40 : 12));
  }

  @ParameterizedTest
  @ValueSource(ints = {READ_WRITE, 1})
  void waitersKeepTheirOrderWhenTheirMemberIsKilled(int permits) {
    var calls = callInTurn(20, permits);
    responses.clear();

    group.port(group.leader().orElseThrow()).kill();
    world.advance(Duration.ofSeconds(20));

    assertThat(responses).anyMatch(Response::getFollowed);
    assertServedInOrder(calls);
  }

  @Test
  void shortWorkReleasesItsTicketAndPermitInOneEntry() {
    var calls = callInTurn(3, 1);
    var size = calls.get(1).thenCompose(HeldLease::release).thenApply(_ -> group.log().size());
    long entries = group.log().size();

    var _ = calls.getFirst().join().release();
    advanceUntil(size::isDone);

    assertThat(size.join() - entries).as("a release, a grant and a release").isEqualTo(3);
  }

  @Test
  void lastWaiterReleasesItsTicketWithoutDelay() {
    var calls = callInTurn(2, 1);
    var served = calls.getLast();

    var _ = calls.getFirst().join().release();
    for (int i = 0; i < 1_000 && !served.isDone(); i++) {
      world.advance(Duration.ofMillis(1));
    }
    world.advance(Duration.ofMillis(5));

    assertThat(group.leaderTable().leases())
        .map(it -> it.lease().name())
        .containsExactly(SETTINGS.name() + "/permits/0");
  }

  @Test
  void longWorkDoesNotKeepItsTicket() {
    var calls = callInTurn(3, 1);

    var _ = calls.getFirst().join().release();
    advanceUntil(calls.get(1)::isDone);
    world.advance(Duration.ofMillis(30));

    assertThat(group.leaderTable().leases()).as("a permit and the waiter's ticket").hasSize(2);
  }

  @Test
  void waitersAskAgainAfterAGapInTheEvents() {
    var calls = callInTurn(5, 1);

    MEMBERS.forEach(member -> group.port(member).skipEvents());
    world.advance(MOMENT);

    assertServedInOrder(calls);
  }

  private void assertServedInOrder(List<CompletableFuture<? extends HeldLease>> calls) {
    while (!calls.isEmpty()) {
      var first = calls.removeFirst();
      advanceUntil(first::isDone);
      world.advance(MOMENT);
      assertThat(calls).noneMatch(CompletableFuture::isDone);
      var _ = first.join().release();
    }
  }

  @Test
  void callerQueuesWithoutAListingOnlyShortlyAfterItsMemberReportedWaiters() {
    var _ = callInTurn(1, 1);
    LeaseProvider client = connect();
    var _ = call(client, 1, 0);
    world.advance(MOMENT);
    responses.clear();

    var _ = call(client, 1, 0);
    world.advance(Duration.ofSeconds(2));
    assertThat(responses).anyMatch(Response::getFollowed).noneMatch(Response::hasLeases);

    var _ = call(client, 1, 0);
    world.advance(MOMENT);
    assertThat(responses).anyMatch(Response::hasLeases);
  }
}
