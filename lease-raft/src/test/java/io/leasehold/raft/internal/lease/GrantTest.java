package io.leasehold.raft.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.ClientFixture;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.RenewalSchedule;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client's local view of one grant. */
final class GrantTest {

  /** Chosen so that deadlines overflow the clock's range. */
  private static final long RENEWED = Long.MAX_VALUE - 500;

  private static final long VALIDITY = 1_000;

  private final ClientFixture fixture = new ClientFixture();
  private final LeaseState state = fixture.holder.node().registry().get("printer", "a");
  private final LiveSession session = new LiveSession(new SessionId(1, 1), RENEWED);
  private final Grant grant = new Grant(state, session, 1, 1, VALIDITY, 300);

  /** A ticker may start anywhere, so that a deadline may lie beyond its overflow. */
  @Test
  void grantIsValidUntilItsDeadlineAcrossClockOverflow() {
    assertThat(grant.isAliveAt(after(VALIDITY - 1))).isTrue();
    assertThat(grant.remainingNanos(after(VALIDITY - 1))).isEqualTo(1);
    assertThat(grant.isAliveAt(after(VALIDITY))).isFalse();
  }

  @Test
  void renewalOnlyEverMovesTheDeadlineForward() {
    session.renewed(RENEWED - 100);
    assertThat(session.renewedNanos()).isEqualTo(RENEWED);

    session.renewed(after(700));
    assertThat(grant.isAliveAt(after(1_699))).isTrue();
  }

  /**
   * correctness.md, S6: an expired grant stays invalid, even if a concurrent renewal is about to
   * update the deadline.
   */
  @Test
  void grantObservedAsExpiredIsNotRevivedByARenewal() {
    assertThat(grant.isAliveAt(after(VALIDITY))).isFalse();

    session.renewed(after(900));

    assertThat(grant.isAliveAt(after(VALIDITY))).isFalse();
    assertThat(grant.end()).as("the loss has yet to be reported").isTrue();
  }

  private static long after(long nanos) {
    return RENEWED + nanos;
  }

  @Test
  void onlyTheFirstCallToEndSucceeds() {
    assertThat(grant.end()).isTrue();
    assertThat(grant.end()).isFalse();
    assertThat(grant.isAliveAt(RENEWED)).isFalse();
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void grantWhoseReleaseNeverReachedTheStrandIsDroppedAtItsDeadline() {
    fixture.held();
    fixture.holder.node().grants().all().forEach(Grant::end);
    fixture.store.holdProposals();

    fixture.advance(Duration.ofSeconds(5));

    assertThat(fixture.holder.isIdle()).isTrue();
  }

  /** A concurrent checkAlive may have returned false just before the renewal was recorded. */
  @Test
  void deadlinePassingWhileARenewalIsProcessedEndsTheGrant() {
    VirtualTime time = new VirtualTime();
    List<Grant> overdue = new ArrayList<>();
    long[] readings = {999, 1_000};
    int[] reads = {0};
    ClientRuntime runtime =
        new ClientRuntime(
            () -> readings[Math.min(reads[0]++, 1)], time, Runnable::run, Runnable::run, _ -> {});
    ClientSettings config = new ClientSettings(0.2, Duration.ZERO, Duration.ZERO, Duration.ZERO, 1);
    GrantTable grants =
        new GrantTable(
            runtime,
            overdue::add,
            new DeadlineWatch(runtime, config, _ -> {}, new LossNotifier(runtime, config)),
            new RenewalSchedule(VALIDITY),
            ClientMetrics.NONE);
    LiveSession renewed = new LiveSession(new SessionId(1, 1), 0);
    Grant brief = new Grant(state, renewed, 1, 1, VALIDITY, 300);
    Grant lasting = new Grant(state, renewed, 2, 1, VALIDITY + 1, 300);
    grants.add(brief);
    grants.add(lasting);
    reads[0] = 0;

    grants.renew(renewed, 500);

    assertThat(overdue).containsExactly(brief);
    assertThat(renewed.renewedNanos()).isEqualTo(500);
  }
}
