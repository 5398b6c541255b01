package io.leasehold.store.member.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.core.Command;
import io.leasehold.store.core.SessionId;
import io.leasehold.testing.RecordedLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StalledExpiryWarningTest {

  private static final Duration TTL = Duration.ofSeconds(5);

  private final SimulatedLeader node = new SimulatedLeader();
  @AutoClose private final RecordedLog log = RecordedLog.of(StalledExpiryWarning.class);
  private boolean canCommit = true;
  private final StalledExpiryWarning check =
      new StalledExpiryWarning("n1", node.clock, node.proposer, () -> canCommit);
  private SessionId holder;

  @BeforeEach
  void takeOffice() {
    node.takeOffice();
    holder = node.open();
  }

  @Test
  void blockedScansCauseOneWarningTenSecondsAfterTheExpiryUntilLeadershipMoves() {
    node.scansBlocked = true;
    node.acquire(holder, "dead", 1, TTL);

    run(14);
    assertThat(check.warning()).isEmpty();
    run(1);
    assertThat(check.warning()).get().asString().contains("leasehold transfer");
    run(60);
    assertThat(warnings()).hasSize(1);

    node.depose();
    node.proposer.follow();
    check.tick();
    assertThat(check.warning()).isEmpty();
  }

  @Test
  void failingProposalsCauseTheWarningUntilOneSucceeds() {
    node.beforeCommit =
        () -> {
          throw new IllegalStateException("not committed");
        };
    node.acquire(holder, "dead", 1, TTL);
    run(15);
    assertThat(check.warning()).isPresent();

    node.beforeCommit = () -> {};
    run(1);

    assertThat(check.warning()).isEmpty();
  }

  @Test
  void closedSessionIsDueFromItsClose() {
    node.acquire(holder, "held", 1, Duration.ofHours(1));
    run(20);
    node.scansBlocked = true;
    node.send(holder, List.of(new Command.AbandonSession()));

    run(9);
    assertThat(warnings()).isEmpty();
    run(1);
    assertThat(warnings()).hasSize(1);
  }

  @Test
  void silentDuringAMassExpiryThatMakesProgress() {
    node.commitTime = () -> Duration.ofSeconds(4);
    node.acquire(holder, "dead", 2_000, TTL);

    run(30);

    assertThat(node.table.state().leases()).isBetween(1, 1_900);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void timeWithoutAQuorumOrInAnOverloadDoesNotCount() {
    node.scansBlocked = true;
    node.acquire(holder, "dead", 1, TTL);
    canCommit = false;
    run(60);

    canCommit = true;
    run(9);
    assertThat(warnings()).isEmpty();
    run(1);
    assertThat(warnings()).hasSize(1);
  }

  @Test
  void pauseOfTheProcessDoesNotCount() {
    node.scansBlocked = true;
    node.acquire(holder, "dead", 1, TTL);
    run(6);

    node.paused = Duration.ofMinutes(5);
    run(1);

    assertThat(warnings()).isEmpty();
  }

  @Test
  void silentWhileAllHoldersRenew() {
    node.acquire(holder, "held", 1, TTL);

    for (int i = 0; i < 50; i++) {
      run(2);
      node.send(holder, List.of());
    }

    assertThat(node.table.state().leases()).isOne();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void silentOnAFollowerThatWasDeposedWhileTakingOffice() {
    node.acquire(holder, "dead", 1, TTL);
    node.depose();
    node.proposer.follow();
    node.proposer.lead(node.table);

    run(60);

    assertThat(warnings()).isEmpty();
  }

  private void run(int seconds) {
    node.run(Duration.ofSeconds(seconds), check::tick);
  }

  private List<String> warnings() {
    return log.warningsWith("due expiry");
  }
}
