package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.HolderSide;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.testing.RecordedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Messages, entries and log output stay bounded for a session with thousands of leases. */
final class LargeSessionTest {

  private static final int HELD = 2_200;
  private static final int AWAITED = 150;
  private static final Duration HOUR = Duration.ofHours(1);

  private final Stage stage = new Stage();

  @Test
  void droppedHandOversAreRestoredWithoutListingTheSession() {
    List<Lease> held = hold(HELD);
    List<CompletionStage<Boolean>> queued = queueBehindOther();

    stage.otherDoes(new Command.CloseSession());
    stage.advance(Stage.TTL.multipliedBy(2));

    assertThat(queued).allMatch(stage::result);
    assertThat(held).allMatch(Lease::checkAlive);
    assertThat(sent()).doesNotContain(new Command.Reconcile(), Placeholders.BARRIER);
    stage.assertNothingLost();
  }

  @Test
  void changesHiddenByASnapshotAreFoundByScanningTheReplica() {
    List<Lease> held = hold(HELD);
    List<CompletionStage<Boolean>> queued = queueBehindOther();
    stage.store.tellLater();
    Lease revoked = held.remove(HELD - 1);
    stage.otherDoes(
        new Command.Revoke(
            revoked.settings().name(), revoked.fencingToken().orElseThrow(), "test", false));
    stage.otherDoes(new Command.CloseSession());

    stage.store.replace();
    stage.advance(Stage.TTL.multipliedBy(2));

    assertThat(queued).allMatch(stage::result);
    assertThat(held).allMatch(Lease::checkAlive);
    assertThat(stage.losses)
        .extracting(LeaseLost::lease)
        .containsExactly(revoked.settings().name());
    assertThat(sent()).doesNotContain(new Command.Reconcile());
  }

  /** The grant and its revocation cancel out in the store's digest. */
  @Test
  void grantKnownOnlyFromTheReplicaIsNotRenewedAfterItsRevocationWasDropped() {
    Stage small = new Stage(new Limits(2_000, 100, 1_000, 100, 1));
    small.otherAcquires();
    Lease lease = small.lease("a");
    CompletionStage<Boolean> acquired = lease.acquire(HOUR);
    small.otherReleases();
    assertThat(small.result(acquired)).isTrue();
    small.store.tellLater();
    small.otherRevokes();
    small.store.holdBack();

    small.advance(Stage.INTERVAL);
    small.store.next().applyAndAnswer();
    small.advance(Stage.TTL.minus(Stage.INTERVAL));

    assertThat(small.otherAcquires()).isInstanceOf(Reply.Granted.class);
    assertThat(lease.checkAlive()).as("alive while another owner holds it").isFalse();
  }

  @Test
  void closeLeavesTheReleasesToTheLeader() {
    List<Lease> held = hold(HELD);

    assertThat(stage.result(stage.holder.close())).isTrue();

    assertThat(held).noneMatch(Lease::checkAlive);
    assertThat(stage.store.table().state().leases()).isEqualTo(HELD);
    assertThat(stage.otherDoes(acquire("held-7", 1))).isInstanceOf(Reply.Granted.class);
    for (int i = 0; i < 4; i++) {
      stage.store.expireDue();
    }
    assertThat(stage.store.table().state().leases()).isEqualTo(1);
    assertThat(stage.store.table().state().sessions()).isEqualTo(1);
    stage.assertNothingLost();
  }

  @Test
  void closeReleasesInBatchesWhileAnOlderMemberRemains() {
    hold(HELD);
    stage.store.holdBack();

    CompletableFuture<Boolean> closed = stage.holder.close();

    for (int left : List.of(1_700, 1_200, 700, 200, 0)) {
      rejectAbandonAndApplyReleases();
      assertThat(stage.store.table().state().leases()).isEqualTo(left);
    }
    assertThat(stage.result(closed)).isTrue();
    stage.assertNothingLost();
  }

  @Test
  void closeThatTimesOutReportsOnlyUnreleasedLeasesAsLost() {
    hold(HELD);
    stage.store.holdBack();
    CompletableFuture<Boolean> closed = stage.holder.close();

    rejectAbandonAndApplyReleases();
    stage.advance(HolderSide.CLOSE_TIMEOUT);

    assertThat(stage.result(closed)).isFalse();
    assertThat(stage.losses).hasSize(HELD - 500);
  }

  @Test
  void massLossLogsTwentyWarningsAndACount() {
    hold(HELD);
    RecordedLog log = RecordedLog.of("io.leasehold.raft.Claimant");
    try (log) {
      stage.store.holdBack();
      stage.advance(Duration.ofSeconds(15));
    }

    assertThat(stage.losses).hasSize(HELD);
    assertThat(log.warningsWith(""))
        .hasSize(21)
        .last()
        .asString()
        .contains("Lost 2180 more leases");
  }

  @Test
  void changesDuringAPagedWatchAreReportedOnceAndAfterTheState() {
    List<Lease> held = hold(HELD);
    List<LeaseEvent> seen = new ArrayList<>();
    var unused = stage.holder.inspector().watchAll(seen::add);

    held.get(1).release(); // on the first page, which has been read
    held.get(999).release(); // on the last page
    stage.advance(Stage.A_MOMENT);

    assertThat(seen).hasSize(HELD).extracting(LeaseEvent::name).doesNotContain("held-999");
    assertThat(seen.subList(0, HELD - 1))
        .allMatch(event -> event.kind() == LeaseEvent.Kind.CURRENT);
    assertThat(seen.get(HELD - 1))
        .extracting(LeaseEvent::kind, LeaseEvent::name)
        .containsExactly(LeaseEvent.Kind.RELEASED, "held-1");
  }

  private void rejectAbandonAndApplyReleases() {
    stage.store.next().reject();
    stage.advance(Duration.ofMillis(10));
    stage.store.next().applyAndAnswer();
  }

  private List<Lease> hold(int count) {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Lease lease = lease("held-" + i);
      assertThat(stage.result(lease.acquire())).isTrue();
      leases.add(lease);
    }
    return leases;
  }

  private List<CompletionStage<Boolean>> queueBehindOther() {
    List<CompletionStage<Boolean>> queued = new ArrayList<>();
    for (int i = 1; i <= AWAITED; i++) {
      stage.otherDoes(acquire("awaited-" + i, i));
      queued.add(lease("awaited-" + i).acquire(HOUR));
    }
    stage.advance(Stage.A_MOMENT);
    return queued;
  }

  private Lease lease(String name) {
    Lease lease = stage.holder.lease(Stage.settings("a").withName(name));
    lease.onLost(stage.losses::add);
    return lease;
  }

  private static Command acquire(String name, long id) {
    return new Command.Acquire(name, "other", Stage.TTL.toNanos(), id, false, false);
  }

  private List<Command> sent() {
    return stage.store.seen().stream()
        .flatMap(proposal -> proposal.commands().stream())
        .filter(command -> !(command instanceof Command.Acquire))
        .toList();
  }
}
