package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.INTERVAL;
import static io.leasehold.raft.ClientFixture.TTL;
import static io.leasehold.raft.ClientFixture.VALIDITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.store.core.BatchReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renewals, their retries and the local deadline. */
final class RenewalTest {

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void renewalIsMadeAfterTheIntervalAndNotBefore() {
    fixture.held();
    int before = fixture.store.seen().size();

    fixture.advance(INTERVAL.minusNanos(1));
    assertThat(fixture.store.seen()).hasSize(before);
    fixture.advance(Duration.ofNanos(1));

    assertThat(fixture.store.seen()).hasSize(before + 1);
    assertThat(fixture.store.seen().get(before).commands()).isEmpty();
  }

  @Test
  void oneRenewalKeepsAllLeasesOfTheNode() {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Lease lease = fixture.named("lease-" + i);
      assertThat(fixture.result(lease.acquire())).isTrue();
      leases.add(lease);
    }
    int before = fixture.store.seen().size();

    fixture.advance(INTERVAL.multipliedBy(10));

    assertThat(fixture.store.seen()).hasSize(before + 10);
    leases.forEach(lease -> assertThat(lease.checkAlive()).isTrue());
  }

  @Test
  void shortestIntervalOfTheHeldLeasesSetsTheRenewalRate() {
    Lease slow = fixture.held();
    LeaseSettings settings =
        ClientFixture.settings("a").withName("fast").withTtl(Duration.ofMillis(300));
    Lease fast = fixture.holder.lease(settings);
    assertThat(fixture.result(fast.acquire())).isTrue();

    assertThat(renewalsWithin(Duration.ofSeconds(6))).isEqualTo(60);
    fixture.result(fast.release());
    assertThat(renewalsWithin(Duration.ofSeconds(6))).isEqualTo(6);
    fixture.result(slow.release());
    assertThat(renewalsWithin(Duration.ofSeconds(60))).isEqualTo(6);
  }

  private int renewalsWithin(Duration duration) {
    int before = fixture.store.seen().size();
    fixture.advance(duration);
    return fixture.store.seen().size() - before;
  }

  /** See cases.md, 44, 46, 47: in another system, the first error stopped all renewals. */
  @ParameterizedTest(name = "{0} failures")
  @ValueSource(ints = {1, 2, 3, 4})
  void leaseSurvivesFailedRenewalAttemptsBeforeItsDeadline(int failures) {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL);
    for (int i = 0; i < failures; i++) {
      fixture.store.next().fail();
      fixture.advance(Duration.ofMillis(150));
    }
    assertThat(lease.checkAlive()).isTrue();

    fixture.store.resumeProposals();
    fixture.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
    fixture.assertNothingLost();
  }

  /** cases.md, 49, 50: the retry goes to another member within a third of the renewal interval. */
  @Test
  void hangingRenewalIsRetriedBeforeTheDeadline() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL);

    fixture.advance(INTERVAL.dividedBy(3));

    List<Proposal> copies = fixture.store.arrived();
    assertThat(copies).extracting(Proposal::attempt).containsExactly(0, 1);
    assertThat(copies.get(1).batch()).isEqualTo(copies.get(0).batch());
    assertThat(lease.checkAlive()).isTrue();
  }

  /** cases.md, 4, 7, 17, 20: checks both sides of the boundary. */
  @Test
  void leaseWithoutRenewalResponsesIsLostExactlyAtItsDeadline() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();

    fixture.advance(VALIDITY.minusNanos(1));
    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.remaining()).isEqualTo(Duration.ofNanos(1));
    fixture.assertNothingLost();
    fixture.advance(Duration.ofNanos(1));

    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.remaining()).isZero();
    assertThat(lease.fencingToken()).isEmpty();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  /** A loss is final (cases.md, 5; correctness.md, P8). */
  @Test
  void renewalAcknowledgedAfterTheDeadlineDoesNotReviveTheLease() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL);
    Proposal renewal = fixture.store.next();
    BatchReply reply = renewal.apply();
    fixture.advance(VALIDITY.minus(INTERVAL));
    assertThat(lease.checkAlive()).isFalse();

    renewal.respond(reply);

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
    fixture.store.resumeProposals();
    assertThat(fixture.holderInStore()).as("cases.md, 47: released before its expiry").isEmpty();
  }

  /**
   * After a pause past the deadline, the acknowledgement is handled before the deadline's timer.
   */
  @Test
  void renewalAcknowledgedAfterALongPauseDoesNotReviveTheLease() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL);
    Proposal renewal = fixture.store.next();
    BatchReply reply = renewal.apply();
    fixture.pauseProcess(VALIDITY.minus(INTERVAL));

    renewal.respond(reply);

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  /** Checks the first call after a pause, before any timer has fired. */
  @Test
  void leaseIsInvalidImmediatelyAfterAPausePastItsDeadline() {
    Lease lease = fixture.held();

    fixture.pauseProcess(VALIDITY);

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertNothingLost();
    fixture.advance(TTL);
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  /** cases.md, 10: the store may still serve reads during this time. */
  @Test
  void leaseIsLostAtItsDeadlineIfTheStoreRejectsWrites() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();

    for (int i = 0; i < 240; i++) {
      fixture.advance(Duration.ofMillis(10));
      fixture.store.arrived().forEach(_ -> fixture.store.next().reject());
    }

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void rejectedRenewalIsRetriedBeforeTheNextInterval() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(ClientFixture.INTERVAL);
    fixture.store.next().reject();
    fixture.store.resumeProposals();

    fixture.advance(Duration.ofMillis(50));

    assertThat(lease.remaining()).isGreaterThan(VALIDITY.minusMillis(50));
  }

  /** See cases.md, 43: in another system, a lock reacquired after a loss was not renewed. */
  @Test
  void leaseReacquiredAfterALossIsRenewed() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(VALIDITY);
    fixture.store.resumeProposals();
    assertThat(fixture.result(lease.acquire())).isTrue();

    for (int i = 0; i < 50; i++) {
      fixture.advance(TTL.dividedBy(10));
      fixture.store.expireDue();
    }

    assertThat(lease.checkAlive()).isTrue();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  /** A batch that never reached the log may be regrouped, and gets a new send time. */
  @Test
  void rejectedBatchIsResentWithANewSequenceNumberAndDeadline() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    Proposal first = fixture.store.next();
    fixture.advance(Duration.ofMillis(100));
    first.reject();
    fixture.advance(Duration.ofMillis(100));
    Proposal second = fixture.store.next();
    second.applyAndRespond();

    assertThat(second.sequence()).isGreaterThan(first.sequence());
    assertThat(fixture.result(acquired)).isTrue();
    assertThat(lease.remaining())
        .isEqualTo(VALIDITY.minusNanos(fixture.time.nanos() - second.sentNanos()));
  }

  /** A batch that may be in the log must not be applied again under another sequence number. */
  @Test
  void indeterminateBatchKeepsItsSequenceNumber() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    Proposal first = fixture.store.next();
    first.fail();
    fixture.advance(Duration.ofMillis(100));
    Proposal second = fixture.store.next();
    second.reject();
    fixture.advance(Duration.ofMillis(100));
    Proposal third = fixture.store.next();

    assertThat(second.sequence()).isEqualTo(first.sequence());
    assertThat(third.sequence()).isEqualTo(first.sequence());
    third.applyAndRespond();
    assertThat(fixture.result(acquired)).isTrue();
    assertThat(lease.remaining())
        .isEqualTo(VALIDITY.minusNanos(fixture.time.nanos() - first.sentNanos()));
  }

  @Test
  void continuousCallsDoNotPostponeTheRetry() {
    fixture.store.holdProposals();
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.store.next().reject();

    for (int i = 0; i < 300; i++) {
      var _ = fixture.named("x" + i).acquire();
      fixture.advance(Duration.ofMillis(1));
    }

    assertThat(fixture.store.arrived()).isNotEmpty();
    fixture.store.resumeProposals();
    assertThat(fixture.result(acquired)).isTrue();
  }

  /** correctness.md, P8: an acknowledgement extends only the grants that it confirms. */
  @Test
  void renewalDoesNotExtendARevokedGrant() {
    Lease lease = fixture.held();
    fixture.store.holdEvents();
    fixture.advance(Duration.ofMillis(500));
    fixture.otherRevokes();
    fixture.store.holdProposals();
    fixture.advance(Duration.ofMillis(500));
    List<Long> renewedAtLoss = new ArrayList<>();
    fixture.onCallbackSubmitted(() -> renewedAtLoss.add(fixture.holder.renewedNanos()));

    fixture.store.next().applyAndRespond();

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.REVOKED);
    assertThat(renewedAtLoss).as("the deadline is moved after the loss").containsExactly(0L);
    assertThat(fixture.holder.renewedNanos()).isEqualTo(INTERVAL.toNanos());
  }
}
