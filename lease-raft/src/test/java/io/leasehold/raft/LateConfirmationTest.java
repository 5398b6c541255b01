package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PAST_LINGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.ManualStore.Proposal;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.lease.ExternalHolder;
import io.leasehold.raft.internal.lease.ManualRelease;
import io.leasehold.store.core.Command;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A holder acquires again, and pauses past its deadline just before it handles the response. */
final class LateConfirmationTest {

  private static final Duration VALIDITY = Duration.ofSeconds(48);
  private static final Duration STEP = Duration.ofMillis(10);
  private static final LeaseSettings SETTINGS =
      ClientFixture.settings("a").withTtl(Duration.ofSeconds(60));

  private final ClientFixture fixture = new ClientFixture();
  private final Lease lease = fixture.holder.lease(SETTINGS);

  @BeforeEach
  void hold() {
    lease.onLost(fixture.losses::add);
    assertThat(fixture.result(lease.acquire())).isTrue();
    fixture.advance(PAST_LINGER);
  }

  @Test
  void lostGrantIsReleasedIfTheNextRequestTimesOutUnsent() {
    CompletionStage<Boolean> again = acquireAndPause();

    rejectProposalsFor(ClientDriver.REQUEST_TIMEOUT.plusSeconds(1));
    assertThat(fixture.failure(again)).isInstanceOf(LeaseUnavailableException.class);
    resume();

    fixture.assertLost(LeaseLost.Reason.EXPIRED);
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void releaseOfTheLostGrantDoesNotAffectTheNextGrant() {
    long lost = fixture.tokenInStore();
    CompletionStage<Boolean> again = acquireAndPause();

    resume();

    assertThat(fixture.result(again)).isTrue();
    fixture.assertLost(LeaseLost.Reason.EXPIRED);
    assertThat(fixture.tokenInStore()).isGreaterThan(lost);
    assertThat(lease.fencingToken()).hasValue(fixture.tokenInStore());
  }

  @Test
  void grantOfAnExternalHolderIsKept() {
    ExternalHolder.protect(lease, false);
    long lost = fixture.tokenInStore();
    CompletionStage<Boolean> again = acquireAndPause();

    resume();

    assertThat(fixture.result(again)).isFalse();
    assertThat(fixture.tokenInStore()).isEqualTo(lost);
  }

  @Test
  void grantThatIsReleasedManuallyIsKept() {
    ManualRelease.enable(lease);
    long lost = fixture.tokenInStore();
    var _ = acquireAndPause();

    rejectProposalsFor(ClientDriver.REQUEST_TIMEOUT.plusSeconds(1));
    resume();

    assertThat(fixture.tokenInStore()).isEqualTo(lost);
  }

  /** Pauses while the client handles the reply that precedes the confirmation in its batch. */
  private CompletionStage<Boolean> acquireAndPause() {
    Lease other = fixture.holder.lease(SETTINGS.withName("plotter"));
    assertThat(fixture.result(other.acquire())).isTrue();
    fixture.advance(PAST_LINGER);
    fixture.store.holdProposals();
    var unusedInFlight = fixture.holder.lease(SETTINGS.withName("scanner")).acquire();
    fixture.advance(PAST_LINGER);
    var unusedAhead = other.release();
    CompletionStage<Boolean> again = lease.acquire();
    fixture.store.next().applyAndRespond();
    fixture.advance(PAST_LINGER);

    Proposal batch = fixture.store.next();
    assertThat(batch.commands()).hasSize(2).last().isInstanceOf(Command.Confirm.class);
    var reply = batch.apply();
    fixture.onCallbackSubmitted(() -> {
      fixture.onCallbackSubmitted(() -> {});
      fixture.pauseProcess(VALIDITY);
    });
    batch.respond(reply);
    assertThat(lease.checkAlive()).isFalse();
    return again;
  }

  private void rejectProposalsFor(Duration duration) {
    for (long step = 0; step < duration.dividedBy(STEP); step++) {
      fixture.advance(STEP);
      while (!fixture.store.arrived().isEmpty()) {
        fixture.store.next().reject();
      }
    }
  }

  private void resume() {
    fixture.store.resumeProposals();
    fixture.advance(Duration.ofSeconds(2));
  }
}
