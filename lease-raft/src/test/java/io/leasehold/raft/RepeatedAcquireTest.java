package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static java.time.Duration.ZERO;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Acquires with a request id. The TTL is 3 s. */
final class RepeatedAcquireTest {

  private static final Duration WAIT = Duration.ofMinutes(1);

  private final HoldMembers members = new HoldMembers();
  private final Holds n1 = members.start("shop");
  private final Holds n2 = members.start("shop");

  @Test
  void repeatThroughAnotherMemberReturnsAndRenewsTheSameGrant() {
    Hold hold = done(ask(n1, "a", ZERO)).orElseThrow();
    n1.close();
    members.advance(2_000);

    assertThat(done(ask(n2, "a", ZERO))).contains(hold);
    assertThat(hold.validity()).isEqualTo(ClientFixture.VALIDITY);
    assertThat(done(ask(n2, "b", ZERO))).isEmpty();
    assertThat(members.sessions()).isOne();
    members.advance(2_999);
    assertThat(members.lease()).isPresent();
    members.advance(1);
    assertThat(members.lease()).isEmpty();
  }

  @Test
  void waitersKeepTheirOrderThroughShortWaitsDisconnectsAndRestarts() {
    Hold first = done(ask(n1, "a", ZERO)).orElseThrow();
    ask(n1, "b", WAIT).cancel(false);
    var stopped = ask(n1, "c", WAIT);
    n1.close();
    assertThat(stopped).isCompletedExceptionally();
    for (int i = 0; i < 10; i++) {
      var waits = List.of(ask(n2, "c", WAIT), ask(n2, "b", WAIT));
      members.advance(999);
      assertThat(waits).noneMatch(CompletableFuture::isDone);
      members.advance(1);
      assertThat(waits).allMatch(wait -> done(wait).isEmpty());
      assertThat(done(n2.renew(PRINTER, first.id()))).isPresent();
    }
    assertThat(queue()).containsExactly("b", "c");

    var next = ask(n2, "b", WAIT);
    assertThat(done(n2.release(PRINTER, first.id()))).isTrue();

    assertThat(done(n2.renew(PRINTER, done(next).orElseThrow().id()))).isPresent();
    assertThat(queue()).containsExactly("c");
  }

  @Test
  void departedWaitersExpireTogetherAlthoughTheirConnectionsStayOpen() {
    Hold first = done(ask(n1, "a", ZERO)).orElseThrow();
    var waits = List.of(ask(n1, "b", WAIT), ask(n1, "c", WAIT), ask(n1, "d", WAIT));
    members.advance(500);

    assertThat(done(n2.release(PRINTER, first.id()))).isTrue();
    members.advance(3_000);

    assertThat(waits).allMatch(CompletableFuture::isDone);
    assertThat(members.lease()).isEmpty();
  }

  @Test
  void repeatWithoutAWaitLeavesTheQueueOrReturnsAGrant() {
    Hold first = done(ask(n1, "a", ZERO)).orElseThrow();
    ask(n1, "b", WAIT).cancel(false);
    ask(n1, "c", WAIT).cancel(false);

    assertThat(done(ask(n2, "b", ZERO))).isEmpty();
    assertThat(queue()).containsExactly("c");
    assertThat(done(n2.release(PRINTER, first.id()))).isTrue();
    assertThat(done(ask(n2, "c", ZERO))).isPresent();
  }

  @Test
  void lateDuplicateRevivesNeitherAnEndedHoldNorItsId() {
    Hold ended = done(ask(n1, "a", ZERO)).orElseThrow();
    assertThat(done(n1.release(PRINTER, ended.id()))).isTrue();

    Hold other = done(ask(n2, "a", ZERO)).orElseThrow();
    members.advance(2_000);

    assertThat(other.fencingToken()).isGreaterThan(ended.fencingToken());
    assertThat(done(n1.renew(PRINTER, ended.id()))).isEmpty();
    assertThat(done(n1.release(PRINTER, ended.id()))).isFalse();
    assertThat(members.lease()).isPresent();
    members.advance(1_000);
    assertThat(members.lease()).as("the old id renewed nothing").isEmpty();
  }

  @Test
  void delayedLeaveDoesNotEndAReportedGrant() {
    Hold first = done(ask(n1, "a", ZERO)).orElseThrow();
    var waiting = ask(n1, "b", WAIT);
    members.store.holdProposals();
    var leaving = ask(n2, "b", ZERO);
    respondToNext(); // the no-op
    respondToNext(); // the renewal
    ManualStore.Proposal leave = members.store.next();
    members.store.resumeProposals();

    assertThat(done(n1.release(PRINTER, first.id()))).isTrue();
    Hold second = done(waiting).orElseThrow();
    leave.respond(leave.apply());

    assertThat(members.lease().orElseThrow().token()).isEqualTo(second.fencingToken());
    assertThat(done(leaving)).contains(second);
  }

  @Test
  void revokedGrantIsNotReturned() {
    members.revoke(done(ask(n1, "a", ZERO)).orElseThrow().fencingToken(), false);

    assertThat(done(ask(n2, "a", ZERO))).isEmpty();
  }

  @Test
  void simultaneousCopiesGetOneGrantAndLeaveNoWaiter() {
    for (Duration wait : List.of(ZERO, WAIT)) {
      members.store.holdProposals();
      var copies = List.of(ask(n1, "a", wait), ask(n2, "a", wait));
      while (!members.store.arrived().isEmpty()) {
        respondToNext();
      }
      members.store.resumeProposals();

      Hold hold = done(copies.get(0)).orElseThrow();
      assertThat(done(copies.get(1))).contains(hold);
      assertThat(done(n1.release(PRINTER, hold.id()))).isTrue();
      assertThat(members.lease()).isEmpty();
    }
  }

  @Test
  void idWithOtherArgumentsIsRejected() {
    LeaseSettings lease = ClientFixture.settings("a");
    Hold hold = done(ask(n1, "a", ZERO)).orElseThrow();

    Map.of("owner", lease.withOwner("b"), "ttl", lease.withTtl(WAIT), "value", lease.withValue("v"))
        .forEach((field, other) ->
            assertThatThrownBy(() -> done(n2.acquire(other, WAIT, Optional.empty(), id("a"))))
                .cause()
                .isInstanceOf(InvalidLeaseArgumentException.class)
                .hasMessageContaining("another " + field));
    assertThatThrownBy(() -> n2.acquire(lease.withReclaim(true), ZERO, Optional.empty(), id("a")))
        .hasMessageContaining("cannot be combined with requestId");
    assertThat(queue()).isEmpty();
    assertThat(done(n2.renew(PRINTER, hold.id()))).contains(hold);
  }

  @Test
  void grantThatIsRevokedBeforeItsWaiterLearnsOfItIsIdleForAtMostOneTtl() {
    Hold first = done(ask(n1, "a", ZERO)).orElseThrow();
    ask(n1, "b", WAIT).cancel(false);
    assertThat(done(n1.release(PRINTER, first.id()))).isTrue();
    members.revoke(members.lease().orElseThrow().token(), false);

    assertThat(done(ask(n2, "b", ZERO))).isEmpty();
    members.advance(2_000);
    assertThat(done(ask(n2, "c", ZERO))).isEmpty();
    members.advance(1_000);
    assertThat(done(ask(n2, "c", ZERO))).isPresent();
  }

  @Test
  void onlyANewSessionNeedsAdmission() {
    RuntimeException full = new IllegalStateException();
    var overLimit = new RepeatableRequest(id("a").requestId(), () -> failedFuture(full));
    LeaseSettings lease = ClientFixture.settings("a");
    assertThatThrownBy(() -> done(n1.acquire(lease, ZERO, Optional.empty(), overLimit)))
        .hasCause(full);

    assertThat(done(ask(n1, "a", ZERO)))
        .isPresent()
        .isEqualTo(done(n2.acquire(lease, ZERO, Optional.empty(), overLimit)));
  }

  /** Members of different releases must recognize each other's acquires. */
  @Test
  void derivationKeepsItsFormat() {
    assertThat(done(ask(n1, "a", ZERO)).orElseThrow().id())
        .isEqualTo("3ebb7ce65aad60ee34387aa538b1084d00000000b2d05e000000000000000001");
    assertThat(members.lease().orElseThrow().acquisitionId()).isEqualTo(0x4eefd57319b89cd9L);
  }

  private void respondToNext() {
    ManualStore.Proposal next = members.store.next();
    next.respond(next.apply());
  }

  private List<String> queue() {
    return members.lease().orElseThrow().queue().stream()
        .map(waiter -> waiter.holder().owner())
        .toList();
  }

  private static RepeatableRequest id(String owner) {
    return new RepeatableRequest("secret of " + owner, () -> completedFuture(true));
  }

  private static CompletableFuture<Optional<Hold>> ask(Holds member, String owner, Duration wait) {
    return member.acquire(ClientFixture.settings(owner), wait, Optional.empty(), id(owner));
  }

  private static <T> T done(CompletableFuture<T> future) {
    assertThat(future).isDone();
    return future.join();
  }
}
