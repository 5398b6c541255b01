package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.VALIDITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Deadlines, retries, timeouts and cancellation of acquires. */
final class AcquireTest {

  private final ClientFixture fixture = new ClientFixture();

  /** Checks the deadline rule (correctness.md, P7). */
  @Test
  void retriedAcquireCountsItsDeadlineFromTheFirstAttempt() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.advance(Duration.ofSeconds(1));

    List<Proposal> copies = fixture.store.arrived();
    copies.getLast().applyAndRespond();

    assertThat(copies.size()).isGreaterThan(1);
    assertThat(fixture.result(acquired)).isTrue();
    assertThat(lease.remaining()).isEqualTo(VALIDITY.minusSeconds(1));
  }

  /**
   * See cases.md, 2: in another system, a waiter with a 5 s lease was granted the lock after 20 s.
   */
  @Test
  void grantArrivingAtItsDeadlineFailsAndIsReleased() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.advance(VALIDITY);
    fixture.store.next().applyAndRespond();

    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(lease.checkAlive()).isFalse();
    fixture.store.resumeProposals();
    assertThat(fixture.holderInStore()).as("the grant was released").isEmpty();
    fixture.assertNothingLost();
  }

  @Test
  void grantArrivingJustBeforeItsDeadlineSucceeds() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.advance(VALIDITY.minusNanos(1));
    fixture.store.next().applyAndRespond();

    assertThat(fixture.result(acquired)).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    fixture.advance(Duration.ofNanos(1));
    assertThat(lease.checkAlive()).isFalse();
  }

  /** cases.md, 111: deduplication does not depend on the Raft library's retry cache. */
  @Test
  void lateDuplicatesOfABatchHaveNoEffect() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.advance(Duration.ofSeconds(1));
    Proposal first = fixture.store.next();
    Proposal second = fixture.store.next();
    first.applyAndRespond();
    fixture.store.resumeProposals();
    assertThat(fixture.result(acquired)).isTrue();
    long token = fixture.tokenInStore();

    second.applyAndRespond();
    assertThat(fixture.tokenInStore()).isEqualTo(token);
    fixture.result(lease.release());
    fixture.advance(Duration.ofMinutes(10));
    first.applyAndRespond();
    second.applyAndRespond();

    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  /** See cases.md, 122: in another system, a failed acquire still counted as a hold. */
  @Test
  void rejectedAcquireLeavesNoState() {
    Lease lease = fixture.lease("a");
    fixture.otherAcquires();

    assertThat(fixture.result(lease.acquire())).isFalse();

    assertThat(lease.checkAlive()).isFalse();
    assertThat(lease.fencingToken()).isEmpty();
    assertThat(lease.remaining()).isZero();
    assertThat(fixture.waitersInStore()).isZero();
    assertThat(fixture.holder.grants()).isEmpty();
    fixture.assertNothingLost();
  }

  /** cases.md, 16: the result depends only on the store's response to this call. */
  @Test
  void retryReturnsFalseIfAnotherContenderAcquiresFirst() {
    Lease lease = fixture.holder.lease(ClientFixture.settings("a").withAcquireRetries(2));
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.settle();
    fixture.otherReleases();
    fixture.otherAcquires();

    fixture.advance(Duration.ofMillis(100));

    assertThat(fixture.result(acquired)).isFalse();
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void retryIsMadeAfterTheDelayAndNotBefore() {
    LeaseSettings settings =
        ClientFixture.settings("a")
            .withAcquireRetries(2)
            .withAcquireRetryDelay(Duration.ofMillis(300));
    Lease lease = fixture.holder.lease(settings);
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.settle();
    fixture.otherReleases();

    fixture.advance(Duration.ofMillis(300).minusNanos(1));
    assertThat(fixture.isDone(acquired)).isFalse();
    fixture.advance(Duration.ofNanos(1));

    assertThat(fixture.result(acquired)).isTrue();
  }

  /** cases.md, 57: the store applies the acquire, so the client must release the grant. */
  @Test
  void grantAfterTheRequestTimeoutIsReleased() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.advance(ClientDriver.REQUEST_TIMEOUT);
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);

    Proposal late = fixture.store.next();
    late.apply();
    assertThat(fixture.holderInStore()).hasValue("a");
    fixture.store.resumeProposals();

    assertThat(fixture.holderInStore()).isEmpty();
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.Granted.class);
    fixture.assertNothingLost();
  }

  /** cases.md, 57: an acquire that was never sent is withdrawn locally. */
  @Test
  void acquireThatTimesOutBeforeBeingSentHasNoEffect() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> first = fixture.lease("a").acquire();
    CompletionStage<Boolean> behind = fixture.lease("b").acquire();

    fixture.advance(ClientDriver.REQUEST_TIMEOUT);
    fixture.store.resumeProposals();

    assertThat(fixture.failure(first)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(fixture.failure(behind)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(fixture.store.seen())
        .flatExtracting(Proposal::commands)
        .filteredOn(Command.Acquire.class::isInstance)
        .extracting(command -> ((Command.Acquire) command).owner())
        .containsOnly("a");
    assertThat(fixture.holderInStore()).isEmpty();
  }

  /** See cases.md, 101: in another system, two callers in one session both held the lock. */
  @Test
  void concurrentAcquiresOfOneOwnerShareOneRequest() {
    Lease one = fixture.lease("a");
    Lease other = fixture.holder.lease(ClientFixture.settings("a"));
    fixture.store.holdProposals();
    List<CompletionStage<Boolean>> results = List.of(one.acquire(), one.acquire(), other.acquire());
    fixture.store.next().applyAndRespond();

    results.forEach(result -> assertThat(fixture.result(result)).isTrue());

    assertThat(fixture.store.arrived()).isEmpty();
    assertThat(other.fencingToken()).isEqualTo(one.fencingToken());
  }

  /** cases.md, 37, 29: dependent stages do not run inside the code that handles the response. */
  @Test
  void stagesCompleteOnTheCallbackExecutor() {
    Lease lease = fixture.lease("a");
    List<Lease> acquiredInside = new ArrayList<>();

    CompletableFuture<Boolean> acquired = lease.acquire().toCompletableFuture();
    assertThat(fixture.holderInStore()).as("the grant is applied").hasValue("a");
    assertThat(acquired).isNotDone();
    CompletionStage<Boolean> second =
        acquired.thenCompose(_ -> {
          Lease next = fixture.named("scanner");
          acquiredInside.add(next);
          return next.acquire();
        });

    assertThat(fixture.result(second)).isTrue();
    assertThat(acquiredInside.getFirst().checkAlive()).isTrue();
  }

  @Test
  void pendingCallLimitRejectsAcquiresButNotReleases() {
    Lease held = fixture.held();
    fixture.store.holdProposals();
    CompletionStage<Boolean> inFlight = fixture.named("in flight").acquire();
    List<CompletionStage<Boolean>> waiting = new ArrayList<>();
    for (int i = 0; i < ClientDriver.CALLS_MAX; i++) {
      waiting.add(fixture.named("waits-" + i).acquire());
    }
    CompletionStage<Boolean> refused = fixture.named("too many").acquire();
    CompletionStage<Void> released = held.release();

    assertThat(fixture.failure(refused)).isInstanceOf(LeaseUnavailableException.class);
    fixture.store.resumeProposals();
    assertThat(fixture.result(inFlight)).isTrue();
    fixture.advance(ClientFixture.PAST_LINGER);
    waiting.forEach(result -> assertThat(fixture.result(result)).isTrue());
    fixture.result(released);
    assertThat(fixture.store.table().lease("too many")).isEmpty();
  }

  @Test
  void acquireRejectedByTheStoreFailsWithTheReason() {
    ClientFixture small = new ClientFixture(new Limits(100, 100, 1, 100, 100, 100));
    small.held();

    Throwable failure = small.failure(small.named("second").acquire());

    assertThat(failure).isInstanceOf(LeaseUnavailableException.class);
    assertThat(failure).hasMessageContaining("limit");
  }

  /** cases.md, 13, 53: the store definitely rejects the renewal of an ended grant. */
  @Test
  void reacquiringARevokedLeaseReportsTheLossAndGetsANewToken() {
    Lease lease = fixture.held();
    long token = lease.fencingToken().orElseThrow();
    fixture.store.holdEvents();
    fixture.otherRevokes();

    CompletionStage<Boolean> confirmed = lease.acquire();

    assertThat(fixture.result(confirmed)).isTrue();
    fixture.assertLost(LeaseLost.Reason.REVOKED);
    assertThat(lease.fencingToken().orElseThrow()).isGreaterThan(token);
    assertThat(lease.fencingToken()).hasValue(fixture.tokenInStore());
  }

  @Test
  void acquireTimedOutByTheCallerLeavesTheQueue() {
    fixture.otherAcquires();
    Lease lease = fixture.lease("a");

    CompletableFuture<Boolean> waiting = lease.acquire(Duration.ofHours(1)).toCompletableFuture();
    fixture.settle();
    assertThat(fixture.waitersInStore()).isEqualTo(1);
    waiting.completeExceptionally(new TimeoutException("as orTimeout does"));

    assertThat(fixture.waitersInStore()).isZero();
  }

  /** cases.md, 59: the second call confirms the first call's grant before either completes. */
  @Test
  void grantIsReleasedIfAllCallersCancel() {
    Lease lease = fixture.lease("a");
    CompletableFuture<Boolean> first = granted(lease);
    first.cancel(false);
    CompletableFuture<Boolean> second = granted(lease);
    second.cancel(false);

    fixture.settle();

    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  /** Holds even if the first call's cancellation is noticed after the second call completes. */
  @Test
  void grantIsKeptIfOnlyOneOfTwoCallersCancels() {
    Lease lease = fixture.lease("a");
    CompletableFuture<Boolean> first = granted(lease);
    first.cancel(false);

    CompletableFuture<Boolean> second = granted(lease);

    assertThat(fixture.result(second)).isTrue();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(fixture.holderInStore()).hasValue("a");
  }

  /** Returns an acquire that has been granted, but whose future has not completed yet. */
  private CompletableFuture<Boolean> granted(Lease lease) {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    assertThat(lease.checkAlive()).isTrue();
    assertThat(result).isNotDone();
    return result;
  }
}
