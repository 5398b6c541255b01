package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseUnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The node's replica stops permanently after a disk failure, while calls are in progress. */
final class StoppedStoreTest {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final String CAUSE = "the disk of n1 is full; free some space";

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void pendingCallsFailImmediatelyWithTheCause() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> sent = fixture.lease("a").acquire();
    CompletionStage<Boolean> waiting = fixture.lease("b").acquire();

    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(waiting))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(CAUSE);
    assertThat(fixture.failure(sent))
        .as("the sent acquire may be in the log")
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining(CAUSE);
  }

  @Test
  void laterCallsFailImmediatelyWithTheCause() {
    Lease lease = fixture.lease("a");
    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(lease.acquire(HOUR)))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(CAUSE);
    assertThat(fixture.failure(fixture.holder.inspector().list()))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(CAUSE);
  }

  @Test
  void acquireBetweenRetriesFailsImmediately() {
    fixture.otherAcquires();
    Lease lease =
        fixture.holder.lease(
            ClientFixture.settings("a").withAcquireRetries(2).withAcquireRetryDelay(HOUR));
    CompletionStage<Boolean> acquired = lease.acquire();
    fixture.settle();

    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(acquired))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(CAUSE);
  }

  /** The waiter may still be granted the lease before its session expires, without notification. */
  @Test
  void waiterFailsImmediatelyAsIndeterminate() {
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = fixture.lease("a").acquire(HOUR);
    fixture.settle();

    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(acquired))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining(CAUSE);
  }

  @Test
  void waiterLeavingTheQueueFailsImmediately() {
    fixture.otherAcquires();
    CompletionStage<Boolean> acquired = fixture.lease("a").acquire(Duration.ofSeconds(1));
    fixture.settle();
    fixture.store.holdProposals();
    fixture.advance(Duration.ofSeconds(1));

    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(acquired))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining(CAUSE);
  }

  @Test
  void releaseFailsImmediatelyAsIndeterminate() {
    Lease lease = fixture.held();
    fixture.store.stop(CAUSE);

    assertThat(fixture.failure(lease.release()))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining(CAUSE);
    assertThat(lease.checkAlive()).isFalse();
  }

  /** This is safe because no other owner can be granted the lease before the deadline. */
  @Test
  void holdLastsUntilItsDeadline() {
    Lease lease = fixture.held();
    fixture.store.stop(CAUSE);

    fixture.advance(ClientFixture.VALIDITY.minusNanos(1));
    assertThat(lease.checkAlive()).isTrue();
    fixture.advance(Duration.ofNanos(1));

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.UNREACHABLE);
  }

  @Test
  void closeCompletesImmediatelyAndReportsLeasesAsLost() {
    Lease lease = fixture.held();
    fixture.store.stop(CAUSE);

    assertThat(fixture.result(fixture.holder.close())).isFalse();

    assertThat(lease.checkAlive()).isFalse();
    fixture.assertLost(LeaseLost.Reason.CLOSED);
  }
}
