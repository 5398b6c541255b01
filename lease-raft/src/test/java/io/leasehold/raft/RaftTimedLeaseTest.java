package io.leasehold.raft;

import static io.leasehold.raft.ClientFixture.PRINTER;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.internal.lease.LeaseClient;
import io.leasehold.raft.internal.lease.TimedCalls;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.session.RandomSessionIds;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Timed leases against the store's real rules, with lost, late and duplicated messages. */
final class RaftTimedLeaseTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final ClientFixture fixture = new ClientFixture();
  private final LeaseClient leases = fixture.holder.node();
  private final TimedLease lease = leases.timedLease(PRINTER, "a");

  private void acquire(Duration duration) {
    assertThat(fixture.result(lease.acquire(duration))).isTrue();
  }

  private void assertExpiresAfter(Duration duration) {
    fixture.advance(duration.minusNanos(1));
    fixture.store.expireDue();
    assertThat(fixture.holderInStore()).get().asString().startsWith("a/");
    fixture.advance(Duration.ofNanos(1));
    fixture.store.expireDue();
    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void burstIsRetriedLaterThanASingleCall() {
    fixture.store.holdProposals();
    for (int i = 0; i < 100; i++) {
      var _ = leases.timedLease("job" + i, "a").acquire(HOUR);
    }

    fixture.advance(ofSeconds(1));
    assertThat(fixture.store.arrived()).hasSizeBetween(101, 120);

    fixture.advance(ofSeconds(1));
    assertThat(fixture.store.arrived()).hasSizeGreaterThanOrEqualTo(200);
  }

  @Test
  void burstOfShortLeasesIsRetriedInTime() {
    fixture.store.holdProposals();
    for (int i = 0; i < 100; i++) {
      var _ = leases.timedLease("job" + i, "a").acquire(ofSeconds(1));
    }

    fixture.advance(Duration.ofMillis(600));

    assertThat(fixture.store.arrived()).hasSizeGreaterThanOrEqualTo(200);
  }

  @Test
  void fewCallsSucceedWhileSharedEntriesGoToAFormerLeader() {
    fixture.store.dropCombinedProposals();
    CompletionStage<Boolean> first = lease.acquire(HOUR);
    CompletionStage<Boolean> second = leases.timedLease("other", "a").acquire(HOUR);

    fixture.advance(ofSeconds(2));

    assertThat(first).isCompletedWithValue(true);
    assertThat(second).isCompletedWithValue(true);
  }

  @Test
  void atMostAThousandEmptySessionsWaitForTheirClose() {
    acquire(HOUR);
    fixture.store.holdProposals();
    int closes = 0;
    for (int i = 0; i < 1_010; i++) {
      var _ = leases.timedLease(PRINTER, "b").acquire(HOUR);
      for (fixture.advance(Duration.ZERO);
          !fixture.store.arrived().isEmpty();
          fixture.advance(Duration.ZERO)) {
        ManualStore.Proposal next = fixture.store.next();
        if (next.commands().contains(new Command.CloseSession())) {
          closes++; // and never answered
        } else {
          next.applyAndRespond();
        }
      }
    }

    assertThat(closes).isEqualTo(10);
  }

  @Test
  void sessionEndsWithItsUnreleasedLease() {
    acquire(ofSeconds(10));

    assertExpiresAfter(ofSeconds(10));
    fixture.store.expireDue();

    assertThat(fixture.store.table().sessions()).filteredOn(s -> s.node().equals("n1")).hasSize(1);
  }

  @Test
  void expiryIgnoresTheNodesRenewalsAndItsClose() {
    acquire(HOUR);
    fixture.advance(Duration.ofMinutes(20));

    assertThat(fixture.result(fixture.holder.close())).isTrue();

    assertExpiresAfter(Duration.ofMinutes(40));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 20})
  void changingTheExpiryDoesNotLetAWaiterIn(int seconds) {
    acquire(ofSeconds(10));
    fixture.advance(ofSeconds(1));
    assertThat(fixture.otherAcquires(true)).isInstanceOf(Reply.Queued.class);

    assertThat(fixture.result(lease.expireAfter(ofSeconds(seconds)))).isTrue();

    assertExpiresAfter(ofSeconds(seconds));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 20})
  void revokedLeaseKeepsItsExpiry(int seconds) {
    acquire(ofSeconds(10));
    fixture.advance(ofSeconds(1));
    fixture.otherRevokes();

    assertThat(fixture.result(lease.expireAfter(ofSeconds(seconds)))).isFalse();

    assertExpiresAfter(ofSeconds(9));
  }

  /** A member replaces a remote client's acquires if the client is at its lease limit. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void rejectedChangeKeepsTheLeaseAndItsExpiry(int acquiresLeft) {
    acquire(ofSeconds(10));
    Command substitute = new Command.ExpireSession(new SessionId(0, 0));
    fixture.store.holdProposals();

    CompletionStage<Boolean> changed = lease.expireAfter(HOUR);
    for (fixture.advance(Duration.ZERO);
        !fixture.store.arrived().isEmpty();
        fixture.advance(Duration.ZERO)) {
      ManualStore.Proposal next = fixture.store.next();
      List<Command> commands = new ArrayList<>(next.commands());
      for (int i = acquiresLeft; i < commands.size(); i++) {
        if (commands.get(i) instanceof Command.Acquire) {
          commands.set(i, substitute);
        }
      }
      next.respond(fixture.store.apply(new Batch(next.batch().origin(), commands)));
    }
    fixture.store.resumeProposals();

    assertThat(fixture.failure(changed))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("may expire");
    assertExpiresAfter(ofSeconds(10));
  }

  @Test
  void acquiringAgainAfterAnExpiryEndsThePreviousSession() {
    acquire(ofSeconds(1));
    long sessions = fixture.store.table().state().sessions();
    assertExpiresAfter(ofSeconds(1));

    acquire(ofSeconds(1));

    assertThat(fixture.store.table().state().sessions()).isEqualTo(sessions);
  }

  @Test
  void revokedLeaseCanStillBeReleased() {
    acquire(ofSeconds(10));
    fixture.otherRevokes();
    assertThat(fixture.result(lease.expireAfter(HOUR))).isFalse();

    fixture.result(lease.release());

    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void callsCompleteWhileTheCallbackExecutorIsBlocked() {
    ClientDriver blocked =
        new ClientDriver(
            fixture.store,
            fixture.clock,
            fixture.time,
            _ -> {},
            RandomSessionIds.create(new Random(1)),
            ClientDriver.Options.DEFAULT,
            ClientMetrics.NONE);
    TimedLease timed = blocked.node().timedLease(PRINTER, "a");

    assertThat(fixture.result(timed.acquire(HOUR))).isTrue();
    assertThat(fixture.result(timed.expireAfter(ofSeconds(5)))).isTrue();
    fixture.result(timed.release());

    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void expiredLeaseIsNotRevived() {
    acquire(ofSeconds(1));
    assertExpiresAfter(ofSeconds(1));

    assertThat(fixture.result(lease.expireAfter(HOUR))).isFalse();

    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void expiredHandleCannotAffectASuccessorWithTheSameOwner() {
    TimedLease successor = leases.timedLease(PRINTER, "a");
    acquire(ofSeconds(1));
    assertThat(fixture.result(successor.acquire(HOUR))).isFalse();
    fixture.advance(ofSeconds(1));
    assertThat(fixture.result(successor.acquire(HOUR))).isTrue();

    assertThat(fixture.result(lease.expireAfter(ofSeconds(2)))).isFalse();
    fixture.result(lease.release());

    assertExpiresAfter(HOUR);
  }

  @Test
  void grantAfterTheTimeoutIsReleased() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire(HOUR);
    fixture.store.next().applyAndRespond();
    fixture.store.next().apply();
    fixture.advance(ClientDriver.REQUEST_TIMEOUT);
    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
    assertThat(fixture.holderInStore()).isPresent();

    fixture.store.resumeProposals();

    assertThat(fixture.holderInStore()).isEmpty();
  }

  @Test
  void grantThatMayHaveExpiredInTransitIsNotReported() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> acquired = lease.acquire(ofSeconds(1));
    fixture.store.next().applyAndRespond();
    fixture.store.next().apply();
    fixture.advance(ofSeconds(1));

    fixture.store.resumeProposals();

    assertThat(fixture.failure(acquired)).isInstanceOf(LeaseIndeterminateException.class);
  }

  @Test
  void pendingCallsAreLimitedAndFailOnClose() {
    fixture.store.holdProposals();
    CompletionStage<Boolean> first = lease.acquire(HOUR);
    for (int i = 1; i < TimedCalls.PENDING_MAX; i++) {
      assertThat(leases.timedLease(PRINTER, "a").acquire(HOUR)).isNotDone();
    }
    assertThat(fixture.failure(lease.acquire(HOUR))).hasMessageContaining("already pending");

    leases.failTimedCalls();

    assertThat(fixture.failure(first)).isInstanceOf(LeaseUnavailableException.class);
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
    fixture.store.holdProposals();
    for (int step = 0; step < 300; step++) {
      if (random.nextInt(8) == 0) {
        var _ = lease.expireAfter(HOUR.plusMinutes(random.nextInt(3)));
      }
      fixture.advance(Duration.ofMillis(random.nextInt(400)));
      List<ManualStore.Proposal> seen = fixture.store.seen();
      seen.get(random.nextInt(seen.size())).apply();
      if (!fixture.store.arrived().isEmpty()) {
        ManualStore.Proposal next = fixture.store.next();
        switch (random.nextInt(3)) {
          case 0 -> next.fail();
          case 1 -> next.apply();
          default -> next.applyAndRespond();
        }
      }
      fixture.store.expireDue();
      assertThat(fixture.holderInStore()).isPresent();
    }

    CompletionStage<Void> released = lease.release();
    fixture.store.resumeProposals();
    fixture.advance(ofSeconds(1));
    fixture.result(released);
    fixture.store.seen().forEach(ManualStore.Proposal::apply);

    assertThat(fixture.holderInStore()).isEmpty();
  }
}
