package io.leasehold.raft.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.Stage;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.RenewalSchedule;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One grant as its node believes in it. */
final class GrantTest {

  /** So that deadlines lie beyond the overflow of the clock. */
  private static final long RENEWED = Long.MAX_VALUE - 500;

  private static final long LIFE = 1_000;

  private final Stage stage = new Stage();
  private final LeaseState state = stage.holder.node().registry().get("printer", "a");
  private final LiveSession session = new LiveSession(new SessionId(1, 1), RENEWED);
  private final Grant grant = new Grant(state, session, 1, 1, LIFE, 300);

  /** A ticker may start anywhere, so that a deadline may lie beyond its overflow. */
  @Test
  void livesUntilItsDeadlineAcrossTheOverflowOfTheClock() {
    assertThat(grant.isAliveAt(after(LIFE - 1))).isTrue();
    assertThat(grant.remainingNanos(after(LIFE - 1))).isEqualTo(1);
    assertThat(grant.isAliveAt(after(LIFE))).isFalse();
  }

  @Test
  void renewalOnlyEverMovesTheDeadlineForward() {
    session.renewed(RENEWED - 100);
    assertThat(session.renewedNanos()).isEqualTo(RENEWED);

    session.renewed(after(700));
    assertThat(grant.isAliveAt(after(1_699))).isTrue();
  }

  /** correctness.md, S6: also when the renewal is already on its way to the field. */
  @Test
  void holdThatWasSeenOverNeverLivesAgain() {
    assertThat(grant.isAliveAt(after(LIFE))).isFalse();

    session.renewed(after(900));

    assertThat(grant.isAliveAt(after(LIFE))).isFalse();
    assertThat(grant.end()).as("its loss is still to be told").isTrue();
  }

  private static long after(long nanos) {
    return RENEWED + nanos;
  }

  @Test
  void endsOnce() {
    assertThat(grant.end()).isTrue();
    assertThat(grant.end()).isFalse();
    assertThat(grant.isAliveAt(RENEWED)).isFalse();
  }

  /** Whoever looked at the clock just before the renewal arrived may have said no. */
  @Test
  void deadlineThatPassesWhileTheRenewalIsTakenInEndsTheHold() {
    VirtualTime time = new VirtualTime();
    List<Grant> overdue = new ArrayList<>();
    long[] readings = {999, 1_000};
    int[] reads = {0};
    GrantTable grants =
        new GrantTable(
            new ClientRuntime(
                () -> readings[Math.min(reads[0]++, 1)],
                time,
                Runnable::run,
                Runnable::run,
                error -> {}),
            overdue::add,
            new RenewalSchedule(LIFE),
            ClientMetrics.NONE);
    LiveSession renewed = new LiveSession(new SessionId(1, 1), 0);
    Grant brief = new Grant(state, renewed, 1, 1, LIFE, 300);
    Grant lasting = new Grant(state, renewed, 2, 1, LIFE + 1, 300);
    grants.add(brief);
    grants.add(lasting);
    reads[0] = 0;

    grants.renew(renewed, 500);

    assertThat(overdue).containsExactly(brief);
    assertThat(renewed.renewedNanos()).isEqualTo(500);
  }
}
