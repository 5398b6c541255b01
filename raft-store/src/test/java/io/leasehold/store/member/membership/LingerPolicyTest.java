package io.leasehold.store.member.membership;

import static io.leasehold.store.member.peers.WorkState.FINISHED;
import static io.leasehold.store.member.peers.WorkState.IDLE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.peers.WorkState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The decisions of the voter n1, which has just finished. */
final class LingerPolicyTest {

  private static final Duration GRACE = ofSeconds(20);
  private static final WorkState WORKING = new WorkState(false, GRACE);
  private static final WorkState FINISHING = new WorkState(true, GRACE);

  private long now = Long.MAX_VALUE - ofSeconds(1).toNanos();
  private List<String> voters = List.of("n1", "n2", "n3");
  private LingerPolicy policy = awaiting("n2", "n3");

  private LingerPolicy awaiting(String... members) {
    return new LingerPolicy(now, List.of(members));
  }

  private void responds(String member, WorkState state) {
    policy.responded(member, state, true, now);
  }

  private boolean mayLeaveAfter(Duration time) {
    now += time.toNanos();
    return mayLeave();
  }

  private boolean mayLeave() {
    return policy.mayLeave(voters, now);
  }

  @Test
  void singleRestartDoesNotWaitForRunningWork() {
    responds("n2", WORKING);
    responds("n3", WORKING);

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void idleMembersThatStopTogetherDoNotWait() {
    responds("n2", FINISHED);
    responds("n3", IDLE);

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void soleVoterDoesNotWait() {
    voters = List.of("n1");
    policy = awaiting();

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void voterStaysUntilTheWorkThatNeedsItHasFinished() {
    responds("n2", FINISHED);
    responds("n3", FINISHING);
    assertThat(mayLeaveAfter(ofSeconds(15))).isFalse();
    assertThat(policy.finishing(now)).containsExactly("n3");

    responds("n3", FINISHED);

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void waitEndsWithTheGraceThatWasFirstReported() {
    policy.failed("n2");
    responds("n3", FINISHING);
    assertThat(mayLeaveAfter(GRACE.minusNanos(1))).isFalse();

    responds("n3", FINISHING);

    assertThat(mayLeaveAfter(Duration.ofNanos(1))).isTrue();
  }

  @Test
  void workWhoseStopBeginsSlightlyLaterGetsItsWholeGrace() {
    policy.failed("n2");
    responds("n3", WORKING);
    assertThat(mayLeaveAfter(LingerPolicy.STOP_SKEW_MAX.minusNanos(1))).isFalse();

    responds("n3", FINISHING);

    assertThat(mayLeaveAfter(GRACE.minusNanos(1))).isFalse();
  }

  @Test
  void workThatDoesNotStopDelaysOnlyBriefly() {
    policy.failed("n2");
    responds("n3", WORKING);

    assertThat(mayLeaveAfter(LingerPolicy.STOP_SKEW_MAX)).isTrue();
  }

  @Test
  void voterLeavesOnceARestartedMemberServes() {
    policy.responded("n2", IDLE, false, now);
    responds("n3", FINISHING);
    assertThat(mayLeave()).isFalse();

    responds("n2", IDLE);

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void voterLeavesWhenTheMemberWithTheWorkDies() {
    responds("n2", FINISHED);
    responds("n3", FINISHING);

    policy.failed("n3");

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void memberThatHasNotRespondedMayHaveWorkUntilItsRequestFails() {
    responds("n2", IDLE);
    assertThat(mayLeave()).isFalse();

    policy.failed("n3");

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void removedMembersAreNotAwaited() {
    responds("n2", FINISHING);

    policy.retain(List.of());

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void fiveVotersNeedThreeThatStayAndNoResponseFromTheLast() {
    voters = List.of("n1", "n2", "n3", "n4", "n5");
    policy = awaiting("n2", "n3", "n4", "n5");
    responds("n2", FINISHING);
    responds("n3", IDLE);
    assertThat(mayLeave()).isFalse();

    responds("n4", FINISHING);

    assertThat(mayLeave()).isTrue();
  }

  @Test
  void listenersWorkCountsButItsPresenceDoesNot() {
    policy = awaiting("n2", "n3", "listener");
    responds("n2", FINISHED);
    responds("n3", IDLE);
    responds("listener", FINISHING);

    assertThat(mayLeave()).isFalse();
  }
}
