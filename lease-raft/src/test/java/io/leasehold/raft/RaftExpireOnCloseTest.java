package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLimits;
import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.store.core.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A closing node keeps its session in the store while a lease has to expire. */
final class RaftExpireOnCloseTest {

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void heldLeaseIsLostLocallyAndExpiresInTheStore() {
    fixture.held();

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    fixture.assertLost(LeaseLost.Reason.CLOSED);
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.HeldByOther.class);
    fixture.advance(ClientFixture.TTL.plus(ClientFixture.PAST_LINGER));
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.Granted.class);
  }

  @Test
  void confirmationInFlightDoesNotReleaseTheLease() {
    Lease lease = fixture.held();
    fixture.store.holdProposals();
    var _ = lease.acquire();

    CompletionStage<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.holderInStore()).hasValue("a");
    assertThat(fixture.losses.getFirst().message()).contains("releaseOnClose()");
  }

  @Test
  void reconciliationDuringCloseDoesNotReleaseAHeldLease() {
    fixture.held();
    fixture.store.holdProposals();
    fixture.store.replace();
    fixture.advance(ClientFixture.PAST_LINGER);

    CompletionStage<Boolean> closed = fixture.holder.close();
    fixture.store.resumeProposals();
    fixture.advance(ClientFixture.PAST_LINGER);

    assertThat(fixture.result(closed)).isTrue();
    assertThat(fixture.holderInStore()).hasValue("a");
  }

  @Test
  void workThatOutlastsTheCloseLimitKeepsItsLease() {
    RaftLeases leases =
        new RaftLeases(
            fixture.store,
            new ClientRuntime(
                fixture.clock, fixture.time, Runnable::run, Runnable::run, fixture.store::abort),
            RandomSessionIds.create(new Random(1)),
            new ClientSettings(
                ClientDriver.MARGIN,
                ClientDriver.REQUEST_TIMEOUT,
                ClientDriver.SESSION_TTL,
                Duration.ofMillis(100),
                ClientDriver.CALLS_MAX),
            ClientMetrics.NONE,
            List.of());
    Lease lease = leases.lease(ClientFixture.settings("a").withTtl(LeaseLimits.TTL_MIN));
    lease.releaseOnClose();
    assertThat(fixture.result(lease.acquire())).isTrue();
    var _ = leases.beforeClose(CompletableFuture::new);

    leases.close();

    assertThat(fixture.holderInStore()).hasValue("a");
  }
}
