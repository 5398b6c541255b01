package io.leasehold.internal.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.contract.Losses;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How the client handles each response from a store, and a missing response. */
final class StoreResponsesTest {

  private static final Duration NANO = Duration.ofNanos(1);
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration VALIDITY = Duration.ofSeconds(8);
  private static final Duration INTERVAL = Duration.ofSeconds(3);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final LeaseSettings PRINTER =
      LeaseSettings.of("printer", "a", TTL).withRenewalInterval(INTERVAL).withAcquireRetries(1);
  private final RuntimeException broken = new IllegalStateException("broken");

  private final VirtualTime time = new VirtualTime();
  private final ScriptedStore store = new ScriptedStore();
  private final StoreLeases leases = VirtualLeases.on(store, time, time, Runnable::run, () -> {});
  private final Lease lease = leases.lease(PRINTER);
  private final Queue<Runnable> callbacks = new ArrayDeque<>();
  private final Losses losses = Losses.of(lease);

  private void granted(long token) {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    last(store.acquires).complete(OptionalLong.of(token));
    assertThat(result).isCompletedWithValue(true);
  }

  private static <R> CompletableFuture<R> last(List<CompletableFuture<R>> requests) {
    return requests.getLast();
  }

  // --- Acquiring ------------------------------------------------------------------------------

  @Test
  void deadlineCountsFromTheSendingOfTheRequest() {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();
    time.advance(Duration.ofSeconds(2));
    last(store.acquires).complete(OptionalLong.of(7));

    assertThat(result).isCompletedWithValue(true);
    assertThat(lease.fencingToken()).hasValue(7);
    assertThat(lease.remaining()).isEqualTo(VALIDITY.minusSeconds(2));
    time.advance(lease.remaining().minus(NANO));
    assertThat(lease.checkAlive()).isTrue();
    time.advance(NANO);
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void acquireThatFailsAsUnavailableSendsNoRelease() {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();

    last(store.acquires).completeExceptionally(new LeaseUnavailableException("no leader"));

    assertThat(result.exceptionNow()).isInstanceOf(LeaseUnavailableException.class);
    assertThat(store.releases).isEmpty();
  }

  @Test
  void unexpectedAcquireFailureIsIndeterminateAndSendsARelease() {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();

    last(store.acquires).completeExceptionally(broken);

    assertThat(result.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(store.releases).hasSize(1);
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void acquireWithoutAResponseByTheDeadlineIsIndeterminateAndSendsARelease() {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();

    time.advance(VALIDITY.minus(NANO));
    assertThat(result).isNotDone();
    time.advance(NANO);

    assertThat(result.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(store.releases).hasSize(1);
    last(store.acquires).complete(OptionalLong.of(7));
    assertThat(lease.checkAlive()).as("alive after a late response").isFalse();
    losses.assertNone();
  }

  @Test
  void waitingAcquireRetriesWhileTheStoreIsUnavailable() {
    CompletableFuture<Boolean> result =
        lease.acquire(PAUSE.plus(RETRY_DELAY)).toCompletableFuture();
    last(store.acquires).completeExceptionally(new LeaseUnavailableException("no leader"));
    assertThat(result).isNotDone();

    time.advance(PAUSE);
    assertThat(store.acquires).hasSize(2);
    last(store.acquires).complete(OptionalLong.empty());
    time.advance(RETRY_DELAY);
    assertThat(store.acquires).as("a final attempt at the end of the wait").hasSize(3);
    last(store.acquires).completeExceptionally(new LeaseUnavailableException("again no leader"));

    assertThat(result.exceptionNow()).isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void nextAcquireWaitsForAPendingRelease() {
    CompletableFuture<Boolean> first = lease.acquire().toCompletableFuture();
    first.cancel(true);
    last(store.acquires).complete(OptionalLong.of(7));
    CompletableFuture<Boolean> second = lease.acquire().toCompletableFuture();
    assertThat(store.acquires).as("no request while the old claim holds the lease").hasSize(1);

    last(store.releases).complete(null);
    last(store.acquires).complete(OptionalLong.of(8));

    assertThat(second).isCompletedWithValue(true);
    assertThat(lease.fencingToken()).hasValue(8);
  }

  /** The second acquire is cancelled while it is confirming the cancelled first one's grant. */
  @Test
  void grantIsReleasedWhenAllCallersCancel() {
    Lease slow = leaseWithSlowCallbacks();
    CompletableFuture<Boolean> first = slow.acquire().toCompletableFuture();
    last(store.acquires).complete(OptionalLong.of(7));
    first.cancel(true);
    CompletableFuture<Boolean> second = slow.acquire().toCompletableFuture();
    callbacks.remove().run();
    assertThat(store.releases).as("no release while an acquire is pending").isEmpty();

    second.cancel(true);
    last(store.renewals).complete(Optional.empty());

    assertThat(slow.checkAlive()).isFalse();
    assertThat(store.releases).hasSize(1);
  }

  @Test
  void grantIsKeptWhenOnlyOneOfTwoCallersCancels() {
    Lease slow = leaseWithSlowCallbacks();
    CompletableFuture<Boolean> first = slow.acquire().toCompletableFuture();
    last(store.acquires).complete(OptionalLong.of(7));
    first.cancel(true);
    CompletableFuture<Boolean> second = slow.acquire().toCompletableFuture();
    last(store.renewals).complete(Optional.empty());

    callbacks.forEach(Runnable::run);

    assertThat(second).isCompletedWithValue(true);
    assertThat(slow.fencingToken()).hasValue(7);
    assertThat(store.releases).isEmpty();
  }

  private Lease leaseWithSlowCallbacks() {
    return VirtualLeases.on(store, time, time, callbacks::add, () -> {}).lease(PRINTER);
  }

  @Test
  void unsupportedFeaturesAreRejected() {
    assertThatThrownBy(() -> leases.lease(PRINTER.withReclaim(true)))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining("reclaim");
    assertThatThrownBy(leases::inspector).isInstanceOf(UnsupportedOperationException.class);
  }

  // --- Renewing -------------------------------------------------------------------------------

  @Test
  void renewalWithoutAResponseIsRetriedUntilTheDeadline() {
    granted(7);

    time.advance(INTERVAL.minus(NANO));
    assertThat(store.renewals).isEmpty();
    time.advance(NANO);
    assertThat(store.renewals).hasSize(1);
    time.advance(RETRY_DELAY);
    assertThat(store.renewals).hasSize(2);
    store.renewals.get(1).completeExceptionally(broken);
    time.advance(TTL);

    assertThat(store.renewals).as("at 3, 4, 5, 6 and 7 s").hasSize(5);
    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void acknowledgedRenewalExtendsTheDeadlineFromItsSendTime() {
    granted(7);
    time.advance(INTERVAL);
    time.advance(RETRY_DELAY);

    store.renewals.getFirst().complete(Optional.empty());

    assertThat(lease.remaining()).isEqualTo(VALIDITY.minus(RETRY_DELAY));
  }

  @Test
  void lateAcknowledgementDoesNotReviveAHold() {
    granted(7);
    time.advance(VALIDITY);

    store.renewals.forEach(renewal -> renewal.complete(Optional.empty()));

    assertThat(lease.checkAlive()).isFalse();
    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
    assertThat(store.releases).hasSize(1);
  }

  /** Simulates a pause after which the response is handled before any timer fires. */
  @Test
  void lateAcknowledgementDoesNotReviveAHoldWhoseTimerIsLate() {
    StoreLeases withoutTimer =
        VirtualLeases.on(store, time, (_, _) -> () -> {}, Runnable::run, () -> {});
    Lease paused = withoutTimer.lease(PRINTER);
    Losses pausedLosses = Losses.of(paused);
    CompletableFuture<Boolean> result = paused.acquire().toCompletableFuture();
    last(store.acquires).complete(OptionalLong.of(7));
    assertThat(result).isCompletedWithValue(true);
    CompletableFuture<Boolean> again = paused.acquire().toCompletableFuture();

    time.advance(VALIDITY);
    last(store.renewals).complete(Optional.empty());

    assertThat(paused.checkAlive()).isFalse();
    assertThat(again).isCompletedExceptionally();
    pausedLosses.assertOnce(paused, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void lossDetectedByTheStoreIsReportedOnceWithItsReason() {
    granted(7);
    time.advance(INTERVAL.plus(RETRY_DELAY));

    store.renewals.get(0).complete(Optional.of(LeaseLost.Reason.TAKEN_OVER));
    store.renewals.get(1).complete(Optional.of(LeaseLost.Reason.TAKEN_OVER));
    time.advance(TTL);

    losses.assertOnce(lease, 7, LeaseLost.Reason.TAKEN_OVER);
  }

  @Test
  void lateResponseForAnOlderHoldDoesNotAffectANewerOne() {
    granted(7);
    time.advance(INTERVAL);
    CompletableFuture<Void> released = lease.release().toCompletableFuture();
    last(store.releases).complete(null);
    assertThat(released).isCompleted();
    granted(8);

    store.renewals.getFirst().complete(Optional.of(LeaseLost.Reason.EXPIRED));

    assertThat(lease.fencingToken()).hasValue(8);
    losses.assertNone();
  }

  @Test
  void failedConfirmationIsIndeterminateAndKeepsTheHold() {
    granted(7);
    CompletableFuture<Boolean> again = lease.acquire().toCompletableFuture();

    last(store.renewals).completeExceptionally(broken);

    assertThat(again.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(lease.fencingToken()).hasValue(7);
  }

  @Test
  void confirmationAfterTheDeadlineIsIndeterminate() {
    granted(7);
    time.advance(RETRY_DELAY);
    CompletableFuture<Boolean> again = lease.acquire().toCompletableFuture();
    time.advance(VALIDITY.minus(RETRY_DELAY));

    store.renewals.getFirst().complete(Optional.empty());

    assertThat(again.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(store.acquires).hasSize(1);
    losses.assertOnce(lease, 7, LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void acquireWithALongTtlTimesOutWithin30Seconds() {
    Lease longLease = leases.lease(PRINTER.withOwner("b").withTtl(Duration.ofHours(24)));
    CompletableFuture<Boolean> result = longLease.acquire().toCompletableFuture();

    time.advance(Duration.ofSeconds(30));

    assertThat(result.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
  }

  // --- Releasing ------------------------------------------------------------------------------

  @Test
  void failedReleaseIsRetriedUntilTheTtlHasPassed() {
    granted(7);
    CompletableFuture<Void> released = lease.release().toCompletableFuture();
    assertThat(lease.checkAlive()).isFalse();

    for (int second = 0; second < TTL.toSeconds(); second++) {
      assertThat(released).isNotDone();
      assertThat(store.releases).hasSize(second + 1);
      last(store.releases).completeExceptionally(broken);
      time.advance(RETRY_DELAY);
    }

    assertThat(released.exceptionNow()).isInstanceOf(LeaseIndeterminateException.class);
    time.advance(TTL);
    assertThat(store.releases).hasSize((int) TTL.toSeconds());
    losses.assertNone();
  }

  @Test
  void closeWithAnUnconfirmedReleaseReportsALoss() {
    granted(7);
    lease.releaseOnClose();

    leases.close();
    leases.close();

    losses.assertOnce(lease, 7, LeaseLost.Reason.CLOSED);
    assertThat(store.releases).hasSize(1);
  }

  @Test
  void closeDuringAnAcquireReleasesTheClaim() {
    CompletableFuture<Boolean> result = lease.acquire().toCompletableFuture();

    leases.close();

    assertThat(result.exceptionNow()).isInstanceOf(LeaseUnavailableException.class);
    assertThat(store.releases).hasSize(1);
    last(store.acquires).complete(OptionalLong.of(7));
    assertThat(lease.checkAlive()).isFalse();
  }
}
