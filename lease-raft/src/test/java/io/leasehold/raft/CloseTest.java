package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.INTERVAL;
import static io.leasehold.raft.ClientFixture.TTL;
import static io.leasehold.raft.ClientFixture.VALIDITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Closing a node's lease client. */
final class CloseTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void allLeasesOfTheNodeAreReleasedByOneCommand() {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Lease lease = fixture.named("lease-" + i);
      lease.releaseOnClose();
      lease.onLost(fixture.losses::add);
      assertThat(fixture.result(lease.acquire())).isTrue();
      leases.add(lease);
    }
    int before = fixture.store.seen().size();

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertThat(fixture.store.seen()).hasSize(before + 1);
    assertThat(fixture.store.table().state().leases()).isZero();
    assertThat(fixture.store.table().state().sessions())
        .as("the other node's session")
        .isEqualTo(1);
    leases.forEach(lease -> assertThat(lease.checkAlive()).isFalse());
    fixture.assertNothingLost();
  }

  @Test
  void closeInvalidatesLeasesBeforeTheStoreResponds() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();

    CompletableFuture<Boolean> closed = fixture.holder.close();

    assertThat(lease.checkAlive()).isFalse();
    assertThat(closed).isNotDone();
    fixture.store.resumeProposals();
    assertThat(fixture.result(closed)).isTrue();
  }

  /** See cases.md, 65: in another system, closing hung when no server was reachable. */
  @Test
  void closeWithoutAQuorumIsBoundedAndItsHoldsAreLost() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();
    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.advance(ClientDriver.CLOSE_TIMEOUT.minusNanos(1));
    assertThat(closed).isNotDone();

    fixture.advance(Duration.ofNanos(1));

    assertThat(fixture.result(closed)).isFalse();
    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.CLOSED);
    int sent = fixture.store.seen().size();
    fixture.advance(Duration.ofMinutes(1));
    assertThat(fixture.store.seen()).as("nothing is sent any more").hasSize(sent);
  }

  /**
   * See cases.md, 61: in another system, closing during an acquire left the request queued until
   * the session ended.
   */
  @Test
  void acquireInFlightFailsAndLeavesNothingHeld() {
    Lease lease = fixture.lease("a");
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire();

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseException.class);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  /**
   * An acquire that waits for an earlier acquire of the same lease and owner must not begin during
   * the shutdown.
   */
  @Test
  void acquireBehindAPendingQueueExitFailsAndLeavesNothingHeld() {
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> leaving = fixture.queueBehindOther(lease, Duration.ofSeconds(1));
    fixture.store.holdProposals();
    fixture.advance(Duration.ofSeconds(1));
    CompletionStage<Boolean> behind = lease.acquire(HOUR);
    fixture.otherReleases();

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.failure(leaving)).isInstanceOf(LeaseException.class);
    assertThat(fixture.failure(behind)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void waitersFailAndLeaveTheQueue() {
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = fixture.queueBehindOther(lease, HOUR);

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseUnavailableException.class);
    assertThat(fixture.waitersInStore()).isZero();
    assertThat(fixture.holderInStore()).hasValue("other");
  }

  /**
   * A grant that the waiter has not received still counts as an effect, although the close releases
   * it.
   */
  @Test
  void waiterWithAnUndeliveredGrantFailsAsIndeterminate() {
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = fixture.queueBehindOther(lease, HOUR);
    fixture.store.holdEvents();
    fixture.otherReleases();

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(lease.checkAlive()).isFalse();
    assertThat(fixture.holderInStore()).isEmpty();
    fixture.assertNothingLost();
  }

  @Test
  void waiterGrantedWhileLeavingTheQueueFailsAsIndeterminate() {
    Lease lease = fixture.lease("a");
    CompletionStage<Boolean> acquired = fixture.queueBehindOther(lease, Duration.ofSeconds(1));
    fixture.store.holdEvents();
    fixture.store.holdProposals();
    fixture.advance(Duration.ofSeconds(1));
    fixture.otherReleases();

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void waiterOnAPartitionedNodeFailsAsIndeterminate() {
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = fixture.lease("a").acquire(HOUR);
    fixture.settle();
    fixture.store.holdProposals();

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.advance(ClientDriver.CLOSE_TIMEOUT);

    assertThat(fixture.result(closed)).isFalse();
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
  }

  @Test
  void acquireAfterCloseFailsImmediately() {
    Lease lease = fixture.heldUntilClose();
    fixture.result(fixture.holder.close());

    assertThat(fixture.failure(lease.acquire())).isInstanceOf(LeaseUnavailableException.class);
    assertThat(fixture.failure(lease.acquire(HOUR))).isInstanceOf(LeaseUnavailableException.class);
    fixture.result(lease.release());
    assertThat(lease.checkAlive()).isFalse();
  }

  /** cases.md, 11: a lease is either released or reported lost, never both. */
  @Test
  void revocationDuringCloseReportsNoLoss() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();
    CompletableFuture<Boolean> closed = fixture.holder.close();

    fixture.otherRevokes();
    fixture.store.resumeProposals();

    assertThat(fixture.result(closed)).isTrue();
    assertThat(lease.checkAlive()).isFalse();
    fixture.assertNothingLost();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void lossBeforeCloseIsNotReportedAgain() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();
    fixture.advance(VALIDITY);

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.advance(ClientDriver.CLOSE_TIMEOUT);

    assertThat(fixture.result(closed)).isFalse();
    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void closeAfterTheDeadlineReportsTheLoss() {
    Lease lease = fixture.heldUntilClose();
    fixture.pauseProcess(VALIDITY);

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void closeIsSentAfterTheRenewalInFlight() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();
    fixture.advance(INTERVAL);
    Proposal renewal = fixture.store.next();
    CompletableFuture<Boolean> closed = fixture.holder.close();
    BatchReply reply = renewal.apply();

    renewal.respond(reply);
    Proposal closing = fixture.store.next();
    closing.applyAndRespond();

    assertThat(closing.commands()).containsExactly(new Command.CloseSession());
    assertThat(fixture.result(closed)).isTrue();
    assertThat(lease.checkAlive()).isFalse();
  }

  @Test
  void releaseInFlightSucceedsDuringClose() {
    Lease lease = fixture.heldUntilClose();
    fixture.store.holdProposals();
    CompletionStage<Void> released = lease.release();

    CompletableFuture<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();

    fixture.result(released);
    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void closeIsIdempotent() {
    fixture.heldUntilClose();
    fixture.result(fixture.holder.close());
    int sent = fixture.store.seen().size();

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    fixture.advance(TTL);
    assertThat(fixture.store.seen()).hasSize(sent);
  }

  @Test
  void closeBeforeTheSessionIsOpenSucceedsAndFailsThePendingAcquire() {
    ManualStore store = new ManualStore(fixture.time);
    store.holdProposals();
    ClientDriver holder =
        new ClientDriver(
            store,
            fixture.time,
            fixture.time,
            callback -> fixture.time.schedule(Duration.ZERO, callback),
            () -> new SessionId(5, 5),
            ClientDriver.Options.DEFAULT);
    CompletionStage<Boolean> acquired = holder.lease(ClientFixture.settings("a")).acquire();
    store.next().reject();

    CompletableFuture<Boolean> closed = holder.close();
    fixture.advance(ClientDriver.CLOSE_TIMEOUT);

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseUnavailableException.class);
  }
}
