package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ManualRelease;
import io.leasehold.store.core.Reply;
import org.junit.jupiter.api.Test;

final class ManualReleaseTest {

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void revokedGrantIsKeptUntilTheClose() {
    ManualRelease.enable(fixture.held());

    fixture.otherRevokes();

    assertKeptUntilTheClose(LeaseLost.Reason.REVOKED);
  }

  @Test
  void overdueGrantIsKeptUntilTheClose() {
    ManualRelease.enable(fixture.held());

    fixture.store.holdProposals();
    fixture.advance(ClientFixture.VALIDITY.plus(ClientFixture.PAST_LINGER));
    fixture.store.resumeProposals();

    assertKeptUntilTheClose(LeaseLost.Reason.UNREACHABLE);
  }

  private void assertKeptUntilTheClose(LeaseLost.Reason reason) {
    fixture.store.replace(); // triggers a reconciliation
    fixture.advance(ClientFixture.INTERVAL);
    fixture.assertLost(reason);
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.HeldByOther.class);

    assertThat(fixture.result(fixture.holder.close())).isTrue();
    assertThat(fixture.otherAcquires()).isInstanceOf(Reply.Granted.class);
  }
}
