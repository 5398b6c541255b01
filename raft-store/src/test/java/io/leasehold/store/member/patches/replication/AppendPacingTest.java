package io.leasehold.store.member.patches.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Pacing of appends to two followers. Unless a test says otherwise, a commit needs one of them. */
final class AppendPacingTest {

  private final VirtualTime time = new VirtualTime();
  private final AppendPacing pacing = new AppendPacing(time);
  private final AppendPacing.Follower fast = pacing.add();
  private final AppendPacing.Follower slow = pacing.add();

  private void replicate(long index, int needed) {
    fast.entriesSent();
    slow.entriesSent();
    fast.acknowledge(index, true, needed);
    slow.acknowledge(index, true, needed);
  }

  @Test
  void onlyTheFollowerOutsideTheQuorumWaits() {
    replicate(1, 1);

    assertThat(fast.delayNanos()).isZero();
    assertThat(slow.delayNanos()).isEqualTo(AppendPacing.INTERVAL.toNanos());
    time.advance(AppendPacing.INTERVAL);
    assertThat(slow.delayNanos()).isZero();
  }

  @Test
  void pacingMovesToTheFastFollowerWhenItStalls() {
    replicate(1, 1);

    assertThat(slow.acknowledge(2, true, 1)).isFalse();
    assertThat(slow.delayNanos()).isZero();
    assertThat(fast.acknowledge(2, true, 1)).as("pacing starts").isTrue();
    assertThat(fast.delayNanos()).isPositive();
  }

  @Test
  void noFollowerWaitsWhileTheLeadersDiskLags() {
    replicate(1, 1);
    replicate(2, 2);

    assertThat(slow.delayNanos()).isZero();
  }

  @Test
  void listenersAcknowledgementDoesNotCauseAVoterToBePaced() {
    fast.acknowledge(1, false, 1);
    slow.acknowledge(1, true, 1);

    assertThat(slow.delayNanos()).isZero();
  }

  @Test
  void awaitedFollowerStaysPacedIfSyncsAreFast() {
    replicate(1, 1);
    pacing.followerAwaited(false, AppendPacing.SLOW_SYNC.minusNanos(1));

    assertThat(slow.delayNanos()).isEqualTo(AppendPacing.INTERVAL.toNanos());
  }

  @Test
  void waitAtAnyFollowerSuspendsPacingEvenIfSyncsAreFast() {
    replicate(1, 1);
    pacing.followerAwaited(true, Duration.ZERO);

    assertThat(slow.delayNanos()).isZero();
  }

  @Test
  void awaitedFollowerSuspendsPacingForAWhileIfSyncsAreSlow() {
    replicate(1, 1);
    pacing.followerAwaited(false, AppendPacing.SLOW_SYNC);
    assertThat(slow.delayNanos()).isZero();
    replicate(2, 1);
    assertThat(slow.delayNanos()).isZero();

    time.advance(AppendPacing.SUSPENSION);
    replicate(3, 1);
    assertThat(slow.delayNanos()).isPositive();
  }
}
