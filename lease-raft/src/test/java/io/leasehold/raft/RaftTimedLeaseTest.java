package io.leasehold.raft;

import static io.leasehold.raft.Stage.PRINTER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.raft.internal.lease.HolderSide;
import io.leasehold.raft.internal.lease.LeaseClient;
import io.leasehold.raft.internal.lease.TimedCalls;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timed leases against the store's real rules, with lost, late and duplicated messages. */
final class RaftTimedLeaseTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final Stage stage = new Stage();
  private final LeaseClient leases = stage.holder.node();
  private final TimedLease lease = leases.timedLease(PRINTER, "a");

  private void acquire(Duration duration) {
    assertThat(stage.result(lease.acquire(duration))).isTrue();
  }

  private void assertExpiresAfter(Duration duration) {
    stage.advance(duration.minusNanos(1));
    stage.store.expireDue();
    assertThat(stage.holderInStore()).get().asString().startsWith("a/");
    stage.advance(Duration.ofNanos(1));
    stage.store.expireDue();
    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void sessionEndsWithItsUnreleasedLease() {
    acquire(ofSeconds(10));

    assertExpiresAfter(ofSeconds(10));
    stage.store.expireDue();

    assertThat(stage.store.table().sessions()).filteredOn(s -> s.node().equals("n1")).hasSize(1);
  }

  @Test
  void expiryIgnoresTheNodesRenewalsAndItsClose() {
    acquire(HOUR);
    stage.advance(Duration.ofMinutes(20));

    assertThat(stage.result(stage.holder.close())).isTrue();

    assertExpiresAfter(Duration.ofMinutes(40));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 20})
  void changingTheExpiryDoesNotLetAWaiterIn(int seconds) {
    acquire(ofSeconds(10));
    stage.advance(ofSeconds(1));
    assertThat(stage.otherAcquires(true)).isInstanceOf(Reply.Queued.class);

    assertThat(stage.result(lease.expireAfter(ofSeconds(seconds)))).isTrue();

    assertExpiresAfter(ofSeconds(seconds));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 20})
  void revokedLeaseKeepsItsExpiry(int seconds) {
    acquire(ofSeconds(10));
    stage.advance(ofSeconds(1));
    stage.otherRevokes();

    assertThat(stage.result(lease.expireAfter(ofSeconds(seconds)))).isFalse();

    assertExpiresAfter(ofSeconds(9));
  }

  /** A member replaces a remote client's acquires in a mixed cluster, and beyond its limit. */
  @ParameterizedTest
  @CsvSource({"1, true, log format 2", "1, false, may expire", "0, false, may expire"})
  void rejectedChangeKeepsTheLeaseAndItsExpiry(int acquiresLeft, boolean mixed, String cause) {
    acquire(ofSeconds(10));
    Command substitute =
        mixed
            ? new Command.Confirm("unsupported", 0)
            : new Command.ExpireSession(new SessionId(0, 0));
    stage.store.holdBack();

    CompletionStage<Boolean> changed = lease.expireAfter(HOUR);
    for (stage.advance(Duration.ZERO);
        !stage.store.arrived().isEmpty();
        stage.advance(Duration.ZERO)) {
      ManualStore.Proposal next = stage.store.next();
      List<Command> commands = new ArrayList<>(next.commands());
      for (int i = acquiresLeft; i < commands.size(); i++) {
        if (commands.get(i) instanceof Command.Acquire) {
          commands.set(i, substitute);
        }
      }
      next.answer(stage.store.apply(new Batch(next.batch().origin(), commands)));
    }
    stage.store.goOn();

    assertThat(stage.failure(changed))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining(cause);
    assertExpiresAfter(ofSeconds(10));
  }

  @Test
  void acquiringAgainAfterAnExpiryEndsThePreviousSession() {
    acquire(ofSeconds(1));
    long sessions = stage.store.table().state().sessions();
    assertExpiresAfter(ofSeconds(1));

    acquire(ofSeconds(1));

    assertThat(stage.store.table().state().sessions()).isEqualTo(sessions);
  }

  @Test
  void revokedLeaseCanStillBeReleased() {
    acquire(ofSeconds(10));
    stage.otherRevokes();
    assertThat(stage.result(lease.expireAfter(HOUR))).isFalse();

    stage.result(lease.release());

    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void callsCompleteWhileTheCallbackExecutorIsBlocked() {
    HolderSide blocked =
        new HolderSide(
            stage.store,
            stage.clock,
            stage.time,
            neverRun -> {},
            RandomSessionIds.create(new Random(1)),
            HolderSide.Patience.USUAL,
            ClientMetrics.NONE);
    TimedLease timed = blocked.node().timedLease(PRINTER, "a");

    assertThat(stage.result(timed.acquire(HOUR))).isTrue();
    assertThat(stage.result(timed.expireAfter(ofSeconds(5)))).isTrue();
    stage.result(timed.release());

    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void expiredLeaseIsNotRevived() {
    acquire(ofSeconds(1));
    assertExpiresAfter(ofSeconds(1));

    assertThat(stage.result(lease.expireAfter(HOUR))).isFalse();

    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void expiredHandleCannotAffectASuccessorWithTheSameOwner() {
    TimedLease successor = leases.timedLease(PRINTER, "a");
    acquire(ofSeconds(1));
    assertThat(stage.result(successor.acquire(HOUR))).isFalse();
    stage.advance(ofSeconds(1));
    assertThat(stage.result(successor.acquire(HOUR))).isTrue();

    assertThat(stage.result(lease.expireAfter(ofSeconds(2)))).isFalse();
    stage.result(lease.release());

    assertExpiresAfter(HOUR);
  }

  @Test
  void grantAfterTheTimeoutIsReleased() {
    stage.store.holdBack();
    CompletionStage<Boolean> acquired = lease.acquire(HOUR);
    stage.store.next().applyAndAnswer();
    stage.store.next().apply();
    stage.advance(HolderSide.REQUEST_TIMEOUT);
    assertThat(stage.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(stage.holderInStore()).isPresent();

    stage.store.goOn();

    assertThat(stage.holderInStore()).isEmpty();
  }

  @Test
  void grantThatMayHaveExpiredInTransitIsNotReported() {
    stage.store.holdBack();
    CompletionStage<Boolean> acquired = lease.acquire(ofSeconds(1));
    stage.store.next().applyAndAnswer();
    stage.store.next().apply();
    stage.advance(ofSeconds(1));

    stage.store.goOn();

    assertThat(stage.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
  }

  @Test
  void pendingCallsAreLimitedAndFailOnClose() {
    stage.store.holdBack();
    CompletionStage<Boolean> first = lease.acquire(HOUR);
    for (int i = 1; i < TimedCalls.PENDING_MAX; i++) {
      assertThat(leases.timedLease(PRINTER, "a").acquire(HOUR)).isNotDone();
    }
    assertThat(stage.failure(lease.acquire(HOUR))).hasMessageContaining("already pending");

    leases.failTimedCalls();

    assertThat(stage.failure(first)).isInstanceOf(LeaseUnavailableException.class);
  }

  @Test
  void invalidArgumentsAreRejected() {
    assertThatThrownBy(() -> leases.timedLease(" ", "a")).hasMessageContaining("name");
    assertThatThrownBy(() -> leases.timedLease(PRINTER, "a".repeat(240)))
        .hasMessageContaining("appends");
    assertThatThrownBy(() -> lease.acquire(Duration.ofHours(25))).hasMessageContaining("duration");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void unreliableNetworkNeitherFreesNorLeaksTheLease(long seed) {
    Random random = new Random(seed);
    acquire(HOUR);
    stage.store.holdBack();
    for (int step = 0; step < 300; step++) {
      if (random.nextInt(8) == 0) {
        var unused = lease.expireAfter(HOUR.plusMinutes(random.nextInt(3)));
      }
      stage.advance(Duration.ofMillis(random.nextInt(400)));
      List<ManualStore.Proposal> seen = stage.store.seen();
      seen.get(random.nextInt(seen.size())).apply();
      if (!stage.store.arrived().isEmpty()) {
        ManualStore.Proposal next = stage.store.next();
        switch (random.nextInt(3)) {
          case 0 -> next.fail();
          case 1 -> next.apply();
          default -> next.applyAndAnswer();
        }
      }
      stage.store.expireDue();
      assertThat(stage.holderInStore()).isPresent();
    }

    CompletionStage<Void> released = lease.release();
    stage.store.goOn();
    stage.advance(ofSeconds(1));
    stage.result(released);
    stage.store.seen().forEach(ManualStore.Proposal::apply);

    assertThat(stage.holderInStore()).isEmpty();
  }
}
