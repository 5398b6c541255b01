package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class ReplacementLimitTest {

  private static final RaftPeerId FORMER = RaftPeerId.valueOf("n3@000011110000000000aa");
  private static final RaftPeerId SUCCESSOR = RaftPeerId.valueOf("n3@000011110000000000bb");

  private final VirtualTime time = new VirtualTime();
  private final ReplacementLimit leader = new ReplacementLimit(time, "n3"::equals);
  private final ReplacementLimit follower = new ReplacementLimit(time, "n3"::equals);

  @Test
  void hourlyLimitAppliesToTheSuccessorButNotToThePeerBeingReplaced() {
    leader.starting(FORMER);

    assertThat(leader.remaining(FORMER)).isEmpty();
    assertThat(leader.remaining(SUCCESSOR)).contains(Duration.ofHours(1));
  }

  @Test
  void otherMembersLearnTheRemainingTime() {
    leader.starting(FORMER);
    time.advance(Duration.ofMinutes(20));

    follower.merge(leader.ages());

    assertThat(follower.remaining(SUCCESSOR)).contains(Duration.ofMinutes(40));
    time.advance(Duration.ofMinutes(40));
    assertThat(follower.remaining(SUCCESSOR)).isEmpty();
    assertThat(follower.ages()).isEmpty();
  }

  @Test
  void exchangingReplacementAgesBetweenMembersDoesNotProlongTheHourlyLimit() {
    leader.starting(FORMER);
    for (int i = 0; i < 300; i++) {
      relay(leader, follower);
      relay(follower, leader);
    }

    assertThat(leader.remaining(SUCCESSOR)).contains(Duration.ofMinutes(50));
  }

  private void relay(ReplacementLimit from, ReplacementLimit to) {
    Map<String, Duration> sent = from.ages();
    time.advance(Duration.ofSeconds(1));
    to.merge(sent);
  }

  @Test
  void hourlyLimitRunsFromTheLatestReplacementAttempt() {
    follower.starting(FORMER);
    time.advance(Duration.ofMinutes(10));
    leader.starting(FORMER);

    leader.merge(follower.ages());
    follower.merge(leader.ages());

    assertThat(follower.remaining(SUCCESSOR)).contains(Duration.ofHours(1));
  }

  @Test
  void unknownNamesAndImpossibleAgesAreIgnored() {
    follower.merge(
        Map.of(
            "",
            Duration.ZERO,
            "n9@000011110000000000aa",
            Duration.ZERO,
            FORMER.toString(),
            Duration.ofDays(-1)));

    assertThat(follower.ages()).isEmpty();
  }
}
