package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ManualRelease;
import io.leasehold.store.core.Reply;
import org.junit.jupiter.api.Test;

final class ManualReleaseTest {

  private final Stage stage = new Stage();

  @Test
  void revokedGrantIsKeptUntilTheClose() {
    ManualRelease.enable(stage.held());

    stage.otherRevokes();

    assertKeptUntilTheClose(LeaseLost.Reason.REVOKED);
  }

  @Test
  void overdueGrantIsKeptUntilTheClose() {
    ManualRelease.enable(stage.held());

    stage.store.holdBack();
    stage.advance(Stage.LIFE.plus(Stage.A_MOMENT));
    stage.store.goOn();

    assertKeptUntilTheClose(LeaseLost.Reason.UNREACHABLE);
  }

  private void assertKeptUntilTheClose(LeaseLost.Reason reason) {
    stage.store.replace(); // triggers a reconciliation
    stage.advance(Stage.INTERVAL);
    stage.assertLost(reason);
    assertThat(stage.otherAcquires()).isInstanceOf(Reply.HeldByOther.class);

    assertThat(stage.result(stage.holder.close())).isTrue();
    assertThat(stage.otherAcquires()).isInstanceOf(Reply.Granted.class);
  }
}
