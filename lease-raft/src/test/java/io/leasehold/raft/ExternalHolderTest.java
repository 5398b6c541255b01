package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ExternalHolder;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ExternalHolderTest {

  private final Stage stage = new Stage();
  private final Lease lease = stage.held();
  private final long token = stage.tokenInStore();

  @BeforeEach
  void protect() {
    ExternalHolder.protect(lease, true);
  }

  @Test
  void closeReleasesOnlyTheOtherLeases() {
    assertThat(stage.result(stage.holder.lease(LeaseSettings.of("own", "a", Stage.TTL)).acquire()))
        .isTrue();
    stage.result(stage.holder.close());
    assertThat(stage.store.table().lease("own")).isEmpty();
    assertKeptForOneTtl();
  }

  @Test
  void closeReleasesOnRequest() {
    ExternalHolder.protect(lease, false);
    stage.result(stage.holder.close());
    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void revokedGrantOutlastsAClose() {
    stage.otherRevokes();
    stage.assertLost(LeaseLost.Reason.REVOKED);
    stage.result(stage.holder.close());
    assertKeptForOneTtl();
  }

  @Test
  void revokedGrantOutlastsItsOwnersAcquires() {
    stage.store.tellLater(); // The acquire's confirmation finds the loss.
    stage.otherRevokes();
    assertThat(stage.result(lease.acquire())).isFalse();
    var waiting = lease.acquire(Duration.ofMinutes(1));
    assertKeptForOneTtl();
    stage.advance(Stage.INTERVAL);
    assertThat(stage.result(waiting)).isTrue();
  }

  @Test
  void releaseFreesARevokedGrant() {
    stage.otherRevokes();
    assertThat(stage.holderInStore()).isPresent();
    stage.result(lease.release());
    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void ownerAcquiresImmediatelyAfterAnUnsafeRevocation() {
    stage.otherDoes(new Command.Revoke(Stage.PRINTER, token, "test", true));
    stage.advance(Stage.A_MOMENT);
    var again = lease.acquire();
    stage.advance(Stage.A_MOMENT);
    assertThat(stage.result(again)).isTrue();
  }

  @Test
  void grantOutlastsASuspend() {
    stage.holder.distrustClock();
    assertKeptForOneTtl();
  }

  @Test
  void grantOutlastsALostSession() {
    stage.store.rewind(stage.session(), 1_000);
    assertKeptForOneTtl();
    stage.assertLost(LeaseLost.Reason.SESSION_LOST);
  }

  @Test
  void overdueGrantIsReleasedAfterTheMargin() {
    stage.store.holdBack();
    stage.advance(Stage.LIFE.plus(Stage.A_MOMENT));
    stage.store.goOn();
    assertKeptForOneTtl();
  }

  private void assertKeptForOneTtl() {
    stage.advance(Stage.TTL.minusNanos(stage.time.nanos()).minus(Stage.A_MOMENT));
    stage.store.expireDue();
    assertThat(stage.store.table().lease(Stage.PRINTER).map(HeldLease::token)).contains(token);
    stage.advance(Stage.A_MOMENT.multipliedBy(2));
    stage.store.expireDue();
    assertThat(stage.store.table().lease(Stage.PRINTER).filter(held -> held.token() == token))
        .isEmpty();
  }
}
