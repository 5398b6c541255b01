package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.INTERVAL;
import static io.leasehold.raft.ClientFixture.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Releases, and their ordering with acquires, renewals and losses. */
final class ReleaseTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final ClientFixture fixture = new ClientFixture();

  /** Checks that a hold ends locally first (correctness.md, P9). */
  @Test
  void releaseInvalidatesTheLeaseBeforeTheRequestIsSent() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL); // a renewal is in flight, which blocks other batches

    CompletionStage<Void> released = lease.release();

    assertThat(fixture.store.seen())
        .flatExtracting(Proposal::commands)
        .noneMatch(Command.Release.class::isInstance);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.remaining()).isZero();
    assertThat(lease.fencingToken()).isEmpty();
    assertThat(fixture.isDone(released)).isFalse();
    fixture.store.resumeProposals();
    fixture.result(released);
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  @Test
  void releaseOvertakesPendingAcquires() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL); // a renewal is in flight, which blocks other batches
    for (int i = 0; i < ClientDriver.CALLS_MAX; i++) {
      var _ = fixture.holder.lease(LeaseSettings.of("wanted-" + i, "a", TTL)).acquire();
    }

    CompletionStage<Void> released = lease.release();
    fixture.store.next().applyAndRespond();
    fixture.settle();
    fixture.store.next().applyAndRespond();

    fixture.result(released);
    assertThat(fixture.holderInStore()).isEmpty();
  }

  /** cases.md, 11: a holder that was paused past its deadline lost the lease before the release. */
  @Test
  void releaseAfterTheDeadlineReportsTheLossOnce() {
    Lease lease = fixture.held();
    fixture.pauseProcess(ClientFixture.VALIDITY);

    CompletionStage<Void> released = lease.release();

    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
    fixture.result(released);
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.result(lease.release());
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  /** See cases.md, 73, 74: in another system, a release had an unknown outcome. */
  @Test
  void timedOutReleaseFailsAsIndeterminateAndStillTakesEffect() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    CompletionStage<Void> released = lease.release();

    fixture.advance(ClientDriver.REQUEST_TIMEOUT);

    assertThat(fixture.failure(released)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(lease.checkAlive()).isFalse();
    fixture.store.resumeProposals();
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.result(lease.release());
    fixture.assertNothingLost();
  }

  /** See cases.md, 73: in another system, a release had an unknown outcome. */
  @Test
  void leaseWithAnUndeliveredReleaseIsFreeAfterItsTtl() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    CompletionStage<Void> released = lease.release();

    fixture.advance(TTL.minusNanos(1));
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.HeldByOther.class);
    fixture.advance(Duration.ofNanos(1));

    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.Granted.class);
    fixture.store.resumeProposals();
    fixture.result(released);
    assertThat(fixture.holderInStore()).hasValue("other");
    fixture.assertNothingLost();
  }

  @Test
  void secondReleaseWaitsForTheFirst() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    CompletionStage<Void> first = lease.release();
    CompletionStage<Void> second = lease.release();
    assertThat(fixture.isDone(second)).isFalse();

    fixture.store.resumeProposals();

    fixture.result(first);
    fixture.result(second);
  }

  /** cases.md, 103; correctness.md, P6: an old release never frees a later grant. */
  @Test
  void lateDuplicateReleaseDoesNotAffectTheNextGrant() {
    Lease lease = fixture.held();
    long token = lease.fencingToken().orElseThrow();
    fixture.store.holdProposals();
    CompletionStage<Void> released = lease.release();
    Proposal release = fixture.store.next();
    CompletionStage<Boolean> again = lease.acquire();

    release.applyAndRespond();
    fixture.store.resumeProposals();
    fixture.result(released);
    assertThat(fixture.result(again)).isTrue();
    release.applyAndRespond();
    fixture.advance(TTL);

    assertThat(lease.checkAlive()).isTrue();
    assertThat(lease.fencingToken().orElseThrow()).isGreaterThan(token);
    assertThat(fixture.holderInStore()).hasValue("a");
  }

  /**
   * See cases.md, 80: in another system, a release let an acquire proceed and then discarded its
   * lease.
   */
  @Test
  void releaseDuringAnAcquireUndoesItsGrant() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    CompletionStage<Void> released = lease.release();
    assertThat(fixture.isDone(released)).isFalse();

    fixture.store.resumeProposals();

    assertThat(fixture.result(acquired)).isTrue();
    fixture.result(released);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  /** cases.md, 80: calls on one hold take effect in their order. */
  @Test
  void pipelinedAcquireReleasePairsEndWithTheLeaseFree() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> first = lease.acquire();
    CompletionStage<Void> firstReleased = lease.release();
    CompletionStage<Boolean> second = lease.acquire();
    CompletionStage<Void> secondReleased = lease.release();
    CompletionStage<Boolean> third = lease.acquire(HOUR);
    CompletionStage<Void> thirdReleased = lease.release();

    fixture.store.resumeProposals();
    fixture.advance(ClientFixture.PAST_LINGER);

    assertThat(fixture.result(first)).isTrue();
    fixture.result(firstReleased);
    assertThat(fixture.result(second)).isTrue();
    fixture.result(secondReleased);
    assertThat(fixture.result(third)).isTrue();
    fixture.result(thirdReleased);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void releaseBeforeTheAcquireIsSentLeavesTheLeaseFree() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> ahead = fixture.named("x").acquire();
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = lease.acquire();
    CompletionStage<Void> released = lease.release();

    fixture.store.resumeProposals();

    assertThat(fixture.result(ahead)).isTrue();
    assertThat(fixture.isDone(acquired)).isTrue();
    fixture.result(released);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void releaseBetweenRetriesEndsTheAcquire() {
    Lease lease = fixture.holder.lease(ClientFixture.settings("a").withAcquireRetries(5));
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.settle();

    CompletionStage<Void> released = lease.release();

    assertThat(fixture.result(acquired)).isFalse();
    fixture.result(released);
    fixture.otherReleases();
    fixture.advance(TTL);
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void releaseWaitsForAPendingQueueExit() {
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = fixture.queueBehindOther(lease, Duration.ofSeconds(1));
    fixture.store.holdProposals();
    fixture.advance(Duration.ofSeconds(1));
    fixture.otherReleases();

    CompletionStage<Void> released = lease.release();
    assertThat(fixture.isDone(released)).isFalse();
    fixture.store.resumeProposals();

    assertThat(fixture.result(acquired)).isFalse();
    fixture.result(released);
    assertThat(fixture.holderInStore()).isEmpty();
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void releaseDuringAReacquireEndsTheHold() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    CompletionStage<Boolean> confirmed = lease.acquire();
    CompletionStage<Void> released = lease.release();
    assertThat(lease.checkAlive()).isFalse();

    fixture.store.resumeProposals();

    assertThat(fixture.result(confirmed)).isTrue();
    fixture.result(released);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  @Test
  void releaseOfATimedOutAcquireFailsAsIndeterminate() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    CompletionStage<Void> released = lease.release();

    fixture.advance(ClientDriver.REQUEST_TIMEOUT);

    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(fixture.failure(released)).isInstanceOf(LeaseIndeterminateException.class);
    fixture.store.resumeProposals();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  /** cases.md, 38. {@link ChurnTest} has the randomized version. */
  @Test
  void releasedLeaseIsNotRenewed() {
    Lease lease = fixture.held();
    fixture.result(lease.release());

    fixture.advance(TTL.multipliedBy(10));

    assertThat(fixture.holderInStore()).isEmpty();
    assertThat(fixture.holder.renewalIntervalNanos())
        .isEqualTo(ClientDriver.SESSION_TTL.dividedBy(3).toNanos());
  }
}
