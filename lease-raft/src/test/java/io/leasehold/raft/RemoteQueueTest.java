package io.leasehold.raft;

import static io.leasehold.testing.Waits.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseEvent;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.provider.DenialObserver;
import io.leasehold.lock.HeldLease;
import io.leasehold.lock.LeaseScope;
import io.leasehold.lock.LeaseSemaphore;
import io.leasehold.lock.Permit;
import io.leasehold.lock.ReadWriteLease;
import io.leasehold.raft.FakeMembers.Fault;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.protocol.proto.ClientProtos.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How remote waiters learn the state of their queue, and how they outlast a busy member. */
final class RemoteQueueTest {

  private static final Duration MOMENT = Duration.ofMillis(50);

  private static final Duration WAIT = Duration.ofMinutes(5);

  /** Longer than the request timeout. */
  private static final Duration PEAK = Duration.ofSeconds(8);

  /** Outlasts every fault, and keeps renewals out of the counted requests. */
  private static final LeaseSettings SETTINGS = LeaseSettings.of("q", "a", Duration.ofMinutes(10));

  private final FakeMembers members = new FakeMembers();
  private final Random random = new Random(1);

  private RemoteLeases connect() {
    return members.connect(RemoteLeasesConfig.of("shop", "n1:1").withoutDiscovery());
  }

  private CompletableFuture<Permit> permit(RemoteLeases client) {
    return LeaseSemaphore.of(client, SETTINGS, 1, members.time, random)
        .acquireAsync(WAIT)
        .toCompletableFuture();
  }

  private CompletableFuture<LeaseScope> write() {
    return ReadWriteLease.of(connect(), SETTINGS, members.time, random)
        .acquireWriteAsync(WAIT)
        .toCompletableFuture();
  }

  private CompletableFuture<? extends HeldLease> exclusive(boolean semaphore) {
    CompletableFuture<? extends HeldLease> call = semaphore ? permit(connect()) : write();
    members.time.advance(MOMENT);
    return call;
  }

  private List<String> storedNames() {
    return members.store.table().leases().stream().map(it -> it.lease().name()).toList();
  }

  private void advanceUntil(BooleanSupplier condition) {
    for (int i = 0; i < 1_000 && !condition.getAsBoolean(); i++) {
      members.time.advance(Duration.ofMillis(1));
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @Test
  void distantWaiterSendsTwoBatchesAndWatchesOnlyOnceItHasATicket() {
    for (int i = 0; i < 20; i++) {
      var _ = exclusive(true);
    }
    RemoteLeases client = connect();
    members.result(client.inspector().find("other"));
    members.requests.clear();

    var _ = permit(client);
    advanceUntil(() -> members.requests.stream().anyMatch(Request::hasWatch));
    assertThat(storedNames()).hasSize(21);
    members.time.advance(MOMENT);

    assertThat(members.requests).filteredOn(Request::hasUnwatch).hasSize(1);
    assertThat(members.requests).filteredOn(Request::hasPropose).hasSize(2);
  }

  @Test
  void ticketIsRequestedAgainAfterAPeak() {
    Permit held = members.result(permit(connect()));
    members.requests.clear();
    var waiter = permit(connect());
    advanceUntil(() -> members.requests.stream().anyMatch(it -> it.getRead().hasPage()));

    members.setAll(Fault.OVERLOADED);
    members.time.advance(PEAK);
    assertThat(storedNames()).containsExactly("q/permits/0");
    members.setAll(Fault.NONE);
    members.result(held.release());

    assertThat(members.result(waiter).checkAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waiterWhoseTurnComesInAPeakKeepsItsPlace(boolean semaphore) {
    HeldLease held = members.result(exclusive(semaphore));
    var calls = Stream.generate(() -> exclusive(semaphore)).limit(3).toList();

    var _ = held.release();
    members.setAll(Fault.OVERLOADED);
    members.time.advance(PEAK);
    members.setAll(Fault.NONE);

    for (int i = 0; i < calls.size(); i++) {
      HeldLease next = members.result(calls.get(i));
      assertThat(calls.subList(i + 1, calls.size())).noneMatch(CompletableFuture::isDone);
      members.result(next.release());
    }
    assertThat(storedNames()).isEmpty();
  }

  @Test
  void writerListsTheReadersAgainAfterATimeout() {
    HeldLease held = members.result(write());
    var waiter = exclusive(false);

    members.queryTime = PEAK;
    members.result(held.release());
    members.time.advance(MOMENT);
    assertThat(waiter).isNotDone();
    members.queryTime = Duration.ZERO;

    assertThat(members.result(waiter).checkAlive()).isTrue();
  }

  @Test
  void waiterThatIsNeverServedGivesUpItsPlace() {
    Permit held = members.result(permit(connect()));
    var waiter = exclusive(true);

    var _ = held.release();
    members.setAll(Fault.OVERLOADED);
    members.time.advance(Duration.ofMinutes(1));

    assertThat(awaitFailure(waiter, Duration.ZERO)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(storedNames()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retryAfterAnUnknownOutcomeLeavesOneGrant(boolean semaphore) {
    HeldLease held = members.result(exclusive(semaphore));
    var calls = Stream.generate(() -> exclusive(semaphore)).limit(2).toList();

    stallAtTheTurnOf(calls.get(0), held);
    members.setAll(Fault.NONE);

    HeldLease first = members.result(calls.get(0));
    members.time.advance(Duration.ofMinutes(1));
    assertThat(first.checkAlive()).isTrue();
    assertThat(calls.get(1)).isNotDone();
    members.result(first.release());
    members.result(members.result(calls.get(1)).release());
    assertThat(storedNames()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancellationDuringARetryLeavesNothing(boolean semaphore) {
    HeldLease held = members.result(exclusive(semaphore));
    var waiter = exclusive(semaphore);

    stallAtTheTurnOf(waiter, held);
    assertThat(waiter.cancel(false)).isTrue();
    members.setAll(Fault.NONE);
    members.time.advance(PEAK);

    assertThat(storedNames()).isEmpty();
  }

  @Test
  void retriesEndWithTheWait() {
    Permit held = members.result(permit(connect()));
    var waiter =
        LeaseSemaphore.of(connect(), SETTINGS, 1, members.time, random)
            .acquireAsync(PEAK.multipliedBy(2))
            .toCompletableFuture();
    members.time.advance(MOMENT);

    stallAtTheTurnOf(waiter, held);
    members.time.advance(PEAK);

    assertThat(waiter)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
    members.setAll(Fault.NONE);
    members.time.advance(PEAK);
    assertThat(storedNames()).isEmpty();
  }

  /** Leaves a request for a slot, or a writer's listing, unanswered beyond the request timeout. */
  private void stallAtTheTurnOf(CompletableFuture<?> waiter, HeldLease held) {
    List<String> before = storedNames();
    var _ = held.release();
    advanceUntil(() -> !storedNames().equals(before));
    members.setAll(Fault.STALLED);
    members.time.advance(PEAK);
    assertThat(waiter).isNotDone();
  }

  @Test
  void longQueueIsServedInOrderWithoutMarkers() {
    List<String> names = new ArrayList<>();
    var _ = connect().inspector().watchAll(event -> names.add(event.name()));
    List<CompletableFuture<Permit>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(permit(connect()));
      members.time.advance(MOMENT);
    }

    while (!calls.isEmpty()) {
      Permit first = members.result(calls.removeFirst());
      assertThat(calls).noneMatch(CompletableFuture::isDone);
      members.result(first.release());
    }

    assertThat(names).isNotEmpty().noneMatch(name -> name.endsWith("-"));
  }

  @ParameterizedTest
  @ValueSource(ints = {ClientSettings.BATCH_SIZE - 1, ClientSettings.BATCH_SIZE + 1})
  void onlyAStateOfOnePageIsDeliveredWhole(int leases) {
    RemoteLeases client = connect();
    for (int i = 0; i < leases; i++) {
      var _ = client.lease(ClientFixture.settings("a").withName("a/" + i)).acquire();
    }
    members.time.advance(Duration.ofSeconds(1));
    List<LeaseEvent> single = new ArrayList<>();
    List<LeaseEvent> whole = new ArrayList<>();

    var _ = client.inspector().watchAll(new DenialObserver(single::add, _ -> {}, whole::addAll));
    members.time.advance(Duration.ofSeconds(1));

    boolean onePage = leases < ClientSettings.BATCH_SIZE;
    assertThat(onePage ? whole : single).hasSize(leases);
    assertThat(onePage ? single : whole).isEmpty();
  }
}
