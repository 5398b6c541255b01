package io.leasehold.lock;

import static io.leasehold.lock.RecipeFixture.FOREVER;
import static io.leasehold.lock.RecipeFixture.STEP;
import static io.leasehold.lock.RecipeFixture.TTL;
import static io.leasehold.lock.RecipeFixture.failure;
import static io.leasehold.lock.RecipeFixture.granted;
import static io.leasehold.lock.RecipeFixture.settings;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseSemaphoreTest {

  @AutoClose private final RecipeFixture fixture = new RecipeFixture();
  private final LeaseProvider n1 = fixture.node("n1");
  private final LeaseProvider n2 = fixture.node("n2");

  @Test
  void leaseNamesOwnersAndValuesKeepTheirStoredFormat() {
    LeaseSemaphore exports = LeaseSemaphore.of(n1, settings("exports").withValue("10.0.0.7"), 2);

    var calls = Stream.generate(() -> exports.acquireAsync(FOREVER)).limit(3).toList();

    assertThat(fixture.stored())
        .allMatch(lease -> lease.owner().matches("pod#[0-9a-f]{16}"))
        .extracting(lease -> lease.name().replaceAll("[0-9a-f]{16}$", "ID"), LeaseStatus::value)
        .containsExactly(
            tuple("exports/permits#01ID", ""),
            tuple("exports/permits/0", "10.0.0.7"),
            tuple("exports/permits/1", "10.0.0.7"));
    Permit first = granted(calls.getFirst());
    assertThat(first.lease().settings().name()).isEqualTo("exports/permits/" + first.slot());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, LeaseSemaphore.PERMITS_MAX})
  void racingZeroWaitCallsTakeExactlyAllPermits(int permits) {
    List<CompletableFuture<Permit>> calls = new ArrayList<>();
    for (int i = 0; i < permits + 5; i++) {
      calls.add(fixture.permit(fixture.slowNode("n" + i % 3), permits, ZERO));
    }

    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(calls).allMatch(CompletableFuture::isDone);
    assertThat(calls.stream().filter(call -> !call.isCompletedExceptionally()))
        .extracting(call -> call.join().slot())
        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, permits).boxed().toList());
  }

  @Test
  void callerThatLosesTheRaceForASlotGetsItLater() {
    var winner = fixture.permit(fixture.slowNode("n1"), 1, FOREVER);
    var loser = fixture.permit(fixture.slowNode("n2"), 1, FOREVER);
    fixture.time.advance(Duration.ofSeconds(1));

    var _ = granted(winner).release();
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(granted(loser).checkAlive()).isTrue();
  }

  @Test
  void deadHoldersPermitReturnsAfterItsTtl() {
    Permit dead = granted(fixture.permit(n1, 1, ZERO));
    var waiter = fixture.permit(n2, 1, FOREVER);

    fixture.cluster.crash("n1");
    fixture.time.advance(TTL.minus(STEP));
    assertThat(waiter).isNotDone();
    fixture.time.advance(STEP);

    assertThat(granted(waiter).fencingToken()).isGreaterThan(dead.fencingToken());
  }

  @Test
  void deadWaiterDelaysTheNextByItsTtlAtMost() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));
    var _ = fixture.permit(fixture.node("dead"), 1, FOREVER);
    var next = fixture.permit(n2, 1, FOREVER);

    fixture.cluster.crash("dead");
    held.close();
    fixture.time.advance(TTL);

    assertThat(granted(next).checkAlive()).isTrue();
  }

  @Test
  void releasingALostPermitFreesNoOther() {
    Permit lost = granted(fixture.permit(n1, 1, ZERO));
    fixture.revoke("exports/permits/0");
    Permit next = granted(fixture.permit(n1, 1, ZERO));

    assertThat(failure(lost.release())).isInstanceOf(LockLostException.class);

    assertThat(next.checkAlive()).isTrue();
    assertThat(failure(fixture.permit(n2, 1, ZERO))).isInstanceOf(TimeoutException.class);
  }

  @Test
  void contentionNeitherShortensNorExtendsMaxWait() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));
    var earlier = fixture.permit(n1, 1, FOREVER);
    var waiter = fixture.permit(n2, 1, Duration.ofSeconds(5));

    fixture.time.advance(Duration.ofSeconds(3));
    held.close();
    fixture.time.advance(Duration.ofSeconds(2).minus(STEP));
    assertThat(earlier).isCompleted();
    assertThat(waiter).isNotDone();
    fixture.time.advance(STEP);

    assertThat(failure(waiter)).isInstanceOf(TimeoutException.class);
  }

  @Test
  void newcomerDoesNotTakeAFreePermitFromAWaiter() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));
    var waiter = fixture.permit(fixture.slowNode("n2"), 1, FOREVER);
    fixture.time.advance(
        STEP.multipliedBy(2)); // the ticket is granted, and the response is on its way

    held.close();

    assertThat(failure(fixture.permit(n1, 1, ZERO))).isInstanceOf(TimeoutException.class);
    fixture.time.advance(Duration.ofSeconds(1));
    assertThat(waiter).isCompleted();
  }

  @Test
  void waiterTakesOneOfSeveralFreePermits() {
    List<Permit> held =
        Stream.generate(() -> granted(fixture.permit(n1, 3, ZERO))).limit(3).toList();
    var waiter = fixture.permit(fixture.slowNode("n2"), 3, FOREVER);
    fixture.time.advance(Duration.ofSeconds(1));

    held.forEach(Permit::close);
    fixture.time.advance(Duration.ofSeconds(1));

    assertThat(fixture.storedNames()).containsExactly("exports/permits/" + granted(waiter).slot());
  }

  @Test
  void withDifferentPermitCountsTheGreatestLimitsTheHolders() {
    assertThat(granted(fixture.permit(n1, 1, ZERO)).slot()).isZero();
    assertThat(granted(fixture.permit(n2, 2, ZERO)).slot()).isOne();

    assertThat(failure(fixture.permit(n1, 1, ZERO))).isInstanceOf(TimeoutException.class);
    assertThat(failure(fixture.permit(n2, 2, ZERO))).isInstanceOf(TimeoutException.class);
  }

  @Test
  void fullQueueRejectsAWaiterAndServesTheOthersInOrder() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));

    var waiters = Stream.generate(() -> fixture.permit(n2, 1, FOREVER)).limit(1_001).toList();

    assertThat(failure(fixture.permit(n2, 1, FOREVER)))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("more than 1000 callers are waiting");
    held.close();
    waiters.forEach(waiter -> granted(waiter).close());
    assertThat(fixture.stored()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 257})
  void invalidCountIsRejected(int permits) {
    assertThatThrownBy(() -> LeaseSemaphore.of(n1, settings("exports"), permits))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessage("permits must be from 1 to 256, but is " + permits);
  }

  @Test
  void settingsMustLeaveRoomForSuffixesAndNotReclaim() {
    LeaseSettings longest = settings("é".repeat(250)).withOwner("o".repeat(239));
    LeaseSemaphore semaphore = LeaseSemaphore.of(n1, longest, 256);
    for (int i = 0; i < 256; i++) {
      assertThat(semaphore.acquireAsync(ZERO)).isCompleted();
    }

    assertThatThrownBy(() -> LeaseSemaphore.of(n1, longest.withName(longest.name() + "x"), 1))
        .hasMessageStartingWith("name")
        .hasMessageEndingWith("has 501 bytes of UTF-8; use at most 500");
    assertThatThrownBy(() -> LeaseSemaphore.of(n1, longest.withOwner("o".repeat(240)), 1))
        .hasMessageStartingWith("owner")
        .hasMessageEndingWith("use at most 239");
    assertThatThrownBy(() -> LeaseSemaphore.of(n1, longest.withReclaim(true), 1))
        .hasMessageStartingWith("reclaim");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 64, LeaseSemaphore.PERMITS_MAX})
  void waitersTakeFreedPermitsInParallelWithOneGrantEach(int permits) {
    var held =
        Stream.generate(() -> granted(fixture.permit(n1, permits, FOREVER)))
            .limit(permits)
            .toList();
    var waiters =
        IntStream.rangeClosed(0, permits)
            .mapToObj(i -> fixture.permit(fixture.slowNode("w" + i % 3), permits, FOREVER))
            .toList();
    fixture.time.advance(Duration.ofSeconds(1));
    List<LeaseEvent.Kind> events = new ArrayList<>();
    n1.inspector().watchAll(event -> events.add(event.kind()));

    held.forEach(Permit::close);
    // One step delivers the watch event, and one the acquire's response.
    fixture.time.advance(STEP.multipliedBy(2));

    assertThat(waiters.subList(0, permits)).allMatch(waiter -> granted(waiter).checkAlive());
    assertThat(waiters.get(permits)).isNotDone();
    assertThat(events).filteredOn(LeaseEvent.Kind.GRANTED::equals).hasSize(permits);
  }

  @Test
  void deadWaiterKeepsOnlyOnePermitFromTheOthers() {
    var held = Stream.generate(() -> granted(fixture.permit(n1, 3, ZERO))).limit(3).toList();
    var _ = fixture.permit(fixture.node("dead"), 3, FOREVER);
    fixture.cluster.crash("dead");

    held.forEach(Permit::close);

    assertThat(fixture.permit(n2, 3, FOREVER)).isCompleted();
    assertThat(fixture.permit(n2, 3, ZERO)).isCompleted();
    assertThat(failure(fixture.permit(n2, 3, ZERO))).isInstanceOf(TimeoutException.class);
  }

  @Test
  void waiterThatLosesItsTicketQueuesAgainAtTheEnd() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));
    var first = fixture.permit(n2, 1, FOREVER);
    String ticket = fixture.storedNames().getFirst();
    var second = fixture.permit(n2, 1, FOREVER);

    fixture.revoke(ticket);
    held.close();

    assertThat(first).isNotDone();
    granted(second).close();
    assertThat(first).isCompleted();
  }

  @Test
  void unsafeRevocationAdmitsTheNextWaiter() {
    Permit held = granted(fixture.permit(n1, 1, ZERO));
    var waiter = fixture.permit(n2, 1, FOREVER);
    fixture.cluster.crash("n1");

    granted(n2.inspector().revokeUnsafely("exports/permits/0", held.fencingToken(), "test"));

    assertThat(waiter).isCompleted();
  }

  @Test
  void allWaitersAreServedWhenTheSemaphoreNameHasTheMaximumLength() {
    var semaphore =
        LeaseSemaphore.of(
            fixture.slowNode("n1"),
            settings("n".repeat(500)),
            1,
            fixture.time,
            new SplittableRandom(1));

    var calls =
        Stream.generate(() -> semaphore.acquireAsync(FOREVER).thenCompose(Permit::release))
            .limit(200)
            .toList();
    fixture.time.advance(Duration.ofSeconds(5));

    calls.forEach(RecipeFixture::granted);
    assertThat(fixture.stored()).isEmpty();
  }

  @Test
  void waiterTakesAFreePermitWhileARevokedOneIsStillHeld() {
    Permit revoked = granted(fixture.permit(n1, 2, ZERO));
    Permit other = granted(fixture.permit(n2, 2, ZERO));
    var waiter = fixture.permit(n2, 2, FOREVER);
    fixture.cluster.crash("n1");

    fixture.revoke("exports/permits/" + revoked.slot());
    other.close();

    assertThat(granted(waiter).slot()).isEqualTo(other.slot());
  }
}
