package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import io.leasehold.store.core.BatchReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HoldsTest {

  private static final LeaseSettings LEASE = ClientFixture.settings("a");
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final HoldMembers members = new HoldMembers();
  private final ManualStore store = members.store;
  private final Holds n1 = members.start("shop");
  private final Holds n2 = members.start("shop");

  @Test
  void holdFromABackupStaysDeadUnderTheClustersFirstName() {
    RepeatableRequest request =
        new RepeatableRequest(
            "a-secret-of-sufficient-length", () -> CompletableFuture.completedFuture(null));
    Hold old = done(n1.acquire(LEASE, Duration.ZERO, Optional.empty(), request)).orElseThrow();
    Holds restored = members.start("shop", old.fencingToken());
    members.advance(2_000);

    assertThat(done(restored.renew(PRINTER, old.id()))).isEmpty();
    assertThat(done(restored.release(PRINTER, old.id()))).isFalse();
    assertThat(done(restored.acquire(LEASE, Duration.ZERO, Optional.empty(), request))).isEmpty();
    members.advance(1_000);

    Hold next = done(restored.acquire(LEASE, Duration.ZERO, Optional.empty())).orElseThrow();
    assertThat(done(restored.renew(PRINTER, next.id()))).contains(next);
  }

  @Test
  void holdExpiresOneTtlAfterItsLastRenewalThroughAnyMember() {
    Hold hold = acquire();
    n1.close();
    members.advance(2_000);
    assertThat(hold.validity()).isEqualTo(ClientFixture.VALIDITY);
    assertThat(renew(hold)).contains(hold);

    members.advance(2_999);
    assertThat(members.lease()).isPresent();
    members.advance(1);
    assertThat(members.lease()).isEmpty();
    assertThat(renew(hold)).isEmpty();
  }

  @Test
  void storedReplyToAnEarlierRenewalConfirmsNothing() {
    Hold hold = acquire();
    store.holdProposals();
    CompletableFuture<Optional<Hold>> renewed = n2.renew(PRINTER, hold.id());
    ManualStore.Proposal barrier = store.next();
    ManualStore.Proposal renewal = store.next();
    // As if another member, which n2 lags behind, had used the number earlier.
    BatchReply stored = renewal.apply();
    members.time.advance(Duration.ofMillis(400));
    barrier.applyAndRespond();
    renewal.respond(stored);
    assertThat(renewed).isNotDone();

    store.resumeProposals();

    assertThat(done(renewed)).contains(hold);
    members.advance(2_999);
    assertThat(members.lease()).isPresent();
  }

  @Test
  void acquiresOfOneOwnerExcludeEachOtherUnlessTheyReclaim() {
    Hold first = acquire();
    assertThat(done(n1.acquire(LEASE, Duration.ZERO, Optional.empty()))).isEmpty();
    assertThat(members.sessions()).isOne();

    Hold second =
        done(n1.acquire(LEASE.withReclaim(true), Duration.ZERO, Optional.empty())).orElseThrow();
    assertThat(renew(first)).isEmpty();
    assertThat(done(n2.release(PRINTER, first.id()))).isFalse();
    assertThat(done(n2.release(PRINTER, second.id()))).isTrue();
    assertThat(members.sessions()).isZero();
  }

  @Test
  void identityReclaimsOnlyItsOwnLeases() {
    LeaseSettings reclaim = LEASE.withReclaim(true);
    Hold first = done(n1.acquire(LEASE, Duration.ZERO, Optional.of("billing"))).orElseThrow();

    assertThat(done(n2.acquire(reclaim, Duration.ZERO, Optional.of("bill")))).isEmpty();
    assertThat(renew(first)).isPresent();
    assertThat(done(n2.acquire(reclaim, Duration.ZERO, Optional.of("billing")))).isPresent();
    assertThat(renew(first)).isEmpty();
  }

  @Test
  void idWorksOnlyUnalteredAndForItsLeaseAndCluster() {
    Hold hold = acquire();
    String id = hold.id();
    members.advance(2_000);
    String longerTtl = id.substring(0, 32) + "%016x".formatted(WAIT.toNanos()) + id.substring(48);
    for (String other :
        List.of(
            "",
            "?",
            "0".repeat(32) + id.substring(32),
            longerTtl,
            id.substring(0, 48) + "0".repeat(16))) {
      assertThat(done(n2.renew(PRINTER, other))).isEmpty();
      assertThat(done(n2.release(PRINTER, other))).isFalse();
    }
    assertThat(done(n2.renew("scanner", id))).isEmpty();
    assertThat(done(n2.release("scanner", id))).isFalse();
    assertThat(done(members.start("restored").renew(PRINTER, id))).isEmpty();

    assertThat(members.sessions()).isOne();
    assertThat(hold + " " + members.lease().orElseThrow()).doesNotContain(id.substring(0, 16));
    members.advance(1_000);
    assertThat(members.lease()).isEmpty();
  }

  @Test
  void idAndSessionKeepTheirFormats() {
    assertThat(acquire().id())
        .isEqualTo("bb1ad57319b89cd868fb0e6f684df99200000000b2d05e000000000000000001");
    assertThat(members.lease().orElseThrow().holder().session())
        .hasToString("1176f2d8a042639428d3178900000000");
  }

  @Test
  void safelyRevokedHoldStaysUntilItsCallerReleasesIt() {
    Hold hold = acquire();
    members.revoke(hold.fencingToken(), false);
    assertThat(renew(hold)).isEmpty();
    members.advance(2_900);

    assertThat(done(n2.release(PRINTER, hold.id()))).isTrue();
    assertThat(members.lease()).isEmpty();
  }

  @Test
  void waiterKeepsItsPlaceBeyondItsTtlAndItsValidityCountsFromItsRequest() {
    Hold first = acquire();
    var waiter = n2.acquire(LEASE, WAIT, Optional.empty());
    for (int i = 0; i < 5; i++) {
      members.advance(1_500);
      assertThat(renew(first)).isPresent();
    }
    assertThat(done(n1.release(PRINTER, first.id()))).isTrue();

    assertThat(done(waiter).orElseThrow().validity()).hasMillis((7_500 + 3_000) * 8 / 10);
    members.advance(2_999);
    assertThat(members.lease()).isPresent();
    members.advance(1);
    assertThat(members.lease()).isEmpty();
  }

  @Test
  void waitersLeaveOnTimeoutCancellationAndClose() {
    acquire();
    var timedOut = n1.acquire(LEASE, Duration.ofMillis(1_500), Optional.empty());
    var cancelled = n1.acquire(LEASE, WAIT, Optional.empty());
    var closed = n2.acquire(LEASE, WAIT, Optional.empty());
    members.advance(1_499);
    assertThat(members.lease().orElseThrow().queue()).hasSize(3);

    members.advance(1);
    cancelled.cancel(false);
    n2.close();

    assertThat(done(timedOut)).isEmpty();
    assertFails(closed, LeaseIndeterminateException.class);
    assertFails(n2.acquire(LEASE, WAIT, Optional.empty()), LeaseUnavailableException.class);
    assertThat(members.sessions()).isOne();
  }

  @Test
  void acquireWithoutAResponseIsRolledBack() {
    store.holdProposals();
    var attempt = n1.acquire(LeaseSettings.of(PRINTER, "a", WAIT), Duration.ZERO, Optional.empty());
    store.next().applyAndRespond();
    store.next().apply();
    members.advance(HoldMembers.REQUEST_TIMEOUT.toMillis());
    assertFails(attempt, LeaseIndeterminateException.class);
    assertThat(members.lease()).isPresent();

    store.resumeProposals();
    assertThat(members.sessions()).isZero();
  }

  @Test
  void renewalDoesNotReuseANoOpSentBeforeItWasRequested() {
    Hold hold = acquire();
    store.holdProposals();
    var early = n2.renew(PRINTER, hold.id());
    ManualStore.Proposal barrier = store.next();
    BatchReply shared = barrier.apply();
    store.next().applyAndRespond();
    members.advance(400);

    var late = n2.renew(PRINTER, hold.id());
    barrier.respond(shared);
    store.resumeProposals();

    assertThat(List.of(early, late)).allMatch(each -> done(each).isPresent());
    members.advance(2_999);
    assertThat(members.lease()).isPresent();
  }

  @Test
  void releaseIsRetriedIfARenewalTookItsSequenceNumber() {
    Hold hold = acquire();
    store.holdProposals();
    var unusedFirst = n1.renew(PRINTER, hold.id());
    var renewal = n1.renew(PRINTER, hold.id());
    var release = n1.release(PRINTER, hold.id());
    store.resumeProposals();

    assertThat(done(renewal)).isPresent();
    assertThat(done(release)).isTrue();
  }

  @Test
  void backlogOfClosesDelaysAcquiresButNotRenewals() {
    Hold hold = acquire();
    var waiters =
        Stream.generate(() -> n1.acquire(LEASE, WAIT, Optional.empty())).limit(900).toList();
    store.holdProposals();
    waiters.forEach(each -> each.cancel(false));
    var newcomer = n1.acquire(LEASE, Duration.ZERO, Optional.empty());
    assertThat(store.arrived()).hasSize(32);

    var renewal = n1.renew(PRINTER, hold.id());
    store.arrived().get(32).applyAndRespond();
    store.arrived().get(33).applyAndRespond();
    assertThat(done(renewal)).isPresent();

    store.resumeProposals();
    members.advance(1);
    assertThat(done(newcomer)).isEmpty();
    assertThat(members.sessions()).isOne();
  }

  @Test
  void closeAfterAReleaseIsNotDelayedIfNewSessionsWouldWaitForIt() {
    var _ = done(n1.release(PRINTER, acquire().id(), /* closeMayWait= */ false));
    assertThat(store.delayedCloses).isZero();

    Map<String, String> holdIds = new HashMap<>();
    for (int i = 0; i < 32; i++) {
      LeaseSettings lease = LeaseSettings.of("lease" + i, "a", WAIT);
      holdIds.put(
          lease.name(),
          done(n1.acquire(lease, Duration.ZERO, Optional.empty())).orElseThrow().id());
    }
    store.holdProposals();
    holdIds.forEach((name, id) -> {
      var _ = n1.release(name, id, /* closeMayWait= */ true);
    });
    store.arrived().forEach(ManualStore.Proposal::applyAndRespond);

    assertThat(store.delayedCloses).isEqualTo(31);
  }

  @Test
  void stoppingMemberWithdrawsAllWaitersAtOnce() {
    acquire();
    var waiters =
        Stream.generate(() -> n1.acquire(LEASE, WAIT, Optional.empty())).limit(100).toList();
    store.holdProposals();

    assertThat(n1.stop("test")).isNotDone();
    assertThat(store.arrived()).hasSameSizeAs(waiters);
  }

  @Test
  void sessionLimitRejectsAcquiresButNotRenewals() {
    for (int i = 1; i < Holds.SESSIONS_MAX; i++) {
      var _ = store.new OtherNode("client", i);
    }
    Hold last = acquire();

    assertFails(n1.acquire(LEASE, WAIT, Optional.empty()), LeaseUnavailableException.class);
    assertThat(renew(last)).isPresent();
  }

  private Hold acquire() {
    return done(n1.acquire(LEASE, Duration.ZERO, Optional.empty())).orElseThrow();
  }

  private Optional<Hold> renew(Hold hold) {
    return done(n2.renew(PRINTER, hold.id()));
  }

  private static <T> T done(CompletableFuture<T> future) {
    assertThat(future).isDone();
    return future.join();
  }

  private static void assertFails(CompletableFuture<?> future, Class<? extends Throwable> type) {
    assertThatThrownBy(() -> done(future)).hasCauseInstanceOf(type);
  }
}
