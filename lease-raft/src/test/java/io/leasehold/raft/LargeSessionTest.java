package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Lease;
import io.leasehold.LeaseEvent;
import io.leasehold.LeaseLost;
import io.leasehold.raft.internal.lease.ClientDriver;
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

  private final ClientFixture fixture = new ClientFixture();

  @Test
  void droppedHandOversAreRestoredWithoutListingTheSession() {
    List<Lease> held = hold(HELD);
    List<CompletionStage<Boolean>> queued = queueBehindOther();

    fixture.otherDoes(new Command.CloseSession());
    fixture.advance(ClientFixture.TTL.multipliedBy(2));

    assertThat(queued).allMatch(fixture::result);
    assertThat(held).allMatch(Lease::checkAlive);
    assertThat(sent()).doesNotContain(new Command.Reconcile(), Placeholders.BARRIER);
    fixture.assertNothingLost();
  }

  @Test
  void changesHiddenByASnapshotAreFoundByScanningTheReplica() {
    List<Lease> held = hold(HELD);
    List<CompletionStage<Boolean>> queued = queueBehindOther();
    fixture.store.holdEvents();
    Lease revoked = held.remove(HELD - 1);
    fixture.otherDoes(
        new Command.Revoke(
            revoked.settings().name(), revoked.fencingToken().orElseThrow(), "test", false));
    fixture.otherDoes(new Command.CloseSession());

    fixture.store.replace();
    fixture.advance(ClientFixture.TTL.multipliedBy(2));

    assertThat(queued).allMatch(fixture::result);
    assertThat(held).allMatch(Lease::checkAlive);
    assertThat(fixture.losses)
        .extracting(LeaseLost::lease)
        .containsExactly(revoked.settings().name());
    assertThat(sent()).doesNotContain(new Command.Reconcile());
  }

  /** The grant and its revocation cancel out in the store's digest. */
  @Test
  void grantKnownOnlyFromTheReplicaIsNotRenewedAfterItsRevocationWasDropped() {
    ClientFixture small = new ClientFixture(new Limits(2_000, 100, 1_000, 100, 1, 100));
    small.otherAcquires();
    Lease lease = small.lease("a");
    CompletionStage<Boolean> acquired = lease.acquire(HOUR);
    small.otherReleases();
    assertThat(small.result(acquired)).isTrue();
    small.store.holdEvents();
    small.otherRevokes();
    small.store.holdProposals();

    small.advance(ClientFixture.INTERVAL);
    small.store.next().applyAndRespond();
    small.advance(ClientFixture.TTL.minus(ClientFixture.INTERVAL));

    assertThat(small.otherAcquires()).isInstanceOf(Reply.Granted.class);
    assertThat(lease.checkAlive()).as("alive while another owner holds it").isFalse();
  }

  @Test
  void closeLeavesTheReleasesToTheLeader() {
    List<Lease> held = hold(HELD);

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertThat(held).noneMatch(Lease::checkAlive);
    assertThat(fixture.store.table().state().leases()).isEqualTo(HELD);
    assertThat(fixture.otherDoes(acquire("held-7", 1))).isInstanceOf(Reply.Granted.class);
    for (int i = 0; i < 4; i++) {
      fixture.store.expireDue();
    }
    assertThat(fixture.store.table().state().leases()).isEqualTo(1);
    assertThat(fixture.store.table().state().sessions()).isEqualTo(1);
    fixture.assertNothingLost();
  }

  @Test
  void rejectedCloseIsRepeatedInABatchOfItsOwn() {
    hold(HELD);
    fixture.store.holdProposals();
    CompletableFuture<Boolean> closed = fixture.holder.close();

    fixture.store.next().reject();
    fixture.advance(Duration.ofMillis(500));
    ManualStore.Proposal repeated = fixture.store.next();
    repeated.applyAndRespond();

    assertThat(repeated.commands()).containsExactly(new Command.AbandonSession());
    assertThat(fixture.result(closed)).isTrue();
    fixture.assertNothingLost();
  }

  @Test
  void closeThatTimesOutReportsTheLeasesAsLost() {
    hold(HELD);
    fixture.store.holdProposals();
    CompletableFuture<Boolean> closed = fixture.holder.close();

    fixture.advance(ClientDriver.CLOSE_TIMEOUT);

    assertThat(fixture.result(closed)).isFalse();
    assertThat(fixture.losses).hasSize(HELD);
  }

  @Test
  void massLossLogsTwentyWarningsAndACount() {
    hold(HELD);
    RecordedLog log = RecordedLog.of("io.leasehold.raft.Claimant");
    try (log) {
      fixture.store.holdProposals();
      fixture.advance(Duration.ofSeconds(15));
    }

    assertThat(fixture.losses).hasSize(HELD);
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
    var _ =
        fixture
            .holder
            .inspector()
            .watchAll(event -> {
              if (seen.isEmpty()) {
                held.get(1).release(); // on the first page, which has been read
                held.get(999).release(); // on the last page
              }
              seen.add(event);
            });
    fixture.advance(ClientFixture.PAST_LINGER);

    assertThat(seen).hasSize(HELD).extracting(LeaseEvent::name).doesNotContain("held-999");
    assertThat(seen.subList(0, HELD - 1))
        .allMatch(event -> event.kind() == LeaseEvent.Kind.CURRENT);
    assertThat(seen.get(HELD - 1))
        .extracting(LeaseEvent::kind, LeaseEvent::name)
        .containsExactly(LeaseEvent.Kind.RELEASED, "held-1");
  }

  private List<Lease> hold(int count) {
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Lease lease = lease("held-" + i);
      lease.releaseOnClose();
      assertThat(fixture.result(lease.acquire())).isTrue();
      leases.add(lease);
    }
    return leases;
  }

  private List<CompletionStage<Boolean>> queueBehindOther() {
    List<CompletionStage<Boolean>> queued = new ArrayList<>();
    for (int i = 1; i <= AWAITED; i++) {
      fixture.otherDoes(acquire("awaited-" + i, i));
      queued.add(lease("awaited-" + i).acquire(HOUR));
    }
    fixture.advance(ClientFixture.PAST_LINGER);
    return queued;
  }

  private Lease lease(String name) {
    Lease lease = fixture.named(name);
    lease.onLost(fixture.losses::add);
    return lease;
  }

  private static Command acquire(String name, long id) {
    return new Command.Acquire(name, "other", ClientFixture.TTL.toNanos(), id, false, false);
  }

  private List<Command> sent() {
    return fixture.store.seen().stream()
        .flatMap(proposal -> proposal.commands().stream())
        .filter(command -> !(command instanceof Command.Acquire))
        .toList();
  }
}
