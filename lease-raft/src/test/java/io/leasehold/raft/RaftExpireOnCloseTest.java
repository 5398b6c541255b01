package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseLimits;
import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.HolderSide;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.store.core.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A closing node keeps its session in the store while a lease has to expire. */
final class RaftExpireOnCloseTest {

  private final Stage stage = new Stage();

  @Test
  void markedLeaseIsLostLocallyAndExpiresInTheStore() {
    stage.held().expireOnClose();

    assertThat(stage.result(stage.holder.close())).isTrue();

    stage.assertLost(LeaseLost.Reason.CLOSED);
    assertThat(stage.otherAcquires()).isInstanceOf(Reply.HeldByOther.class);
    stage.advance(Stage.TTL.plus(Stage.A_MOMENT));
    assertThat(stage.otherAcquires()).isInstanceOf(Reply.Granted.class);
  }

  @Test
  void reconciliationDuringTheCloseDoesNotReleaseIt() {
    stage.held().expireOnClose();
    stage.store.holdBack();
    stage.store.replace();
    stage.advance(Stage.A_MOMENT);

    CompletionStage<Boolean> closed = stage.holder.close();
    stage.store.goOn();
    stage.advance(Stage.A_MOMENT);

    assertThat(stage.result(closed)).isTrue();
    assertThat(stage.holderInStore()).hasValue("a");
  }

  @Test
  void workThatOutlastsTheCloseLimitKeepsItsLease() {
    RaftLeases leases =
        new RaftLeases(
            stage.store,
            new ClientRuntime(
                stage.clock, stage.time, Runnable::run, Runnable::run, stage.store::abort),
            RandomSessionIds.create(new Random(1)),
            new ClientSettings(
                HolderSide.MARGIN,
                HolderSide.REQUEST_TIMEOUT,
                HolderSide.SESSION_TTL,
                Duration.ofMillis(100),
                HolderSide.CALLS_MAX),
            ClientMetrics.NONE,
            List.of());
    assertThat(
            stage.result(leases.lease(Stage.settings("a").withTtl(LeaseLimits.TTL_MIN)).acquire()))
        .isTrue();
    var unused = leases.beforeClose(CompletableFuture::new);

    leases.close();

    assertThat(stage.holderInStore()).hasValue("a");
  }
}
