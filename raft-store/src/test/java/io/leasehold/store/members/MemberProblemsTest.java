package io.leasehold.store.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** How {@link MemberWatch} treats a member that responds but lags or does not serve. */
final class MemberProblemsTest {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

  private final VirtualTime time = new VirtualTime();
  private final MemberWatch watch =
      new MemberWatch(
          new PauseDetector("n1", time), time, RaftPeerId::valueOf, (name, info) -> "was wiped");
  private boolean knowsLeader = true;
  private Optional<LeaderView> lead = Optional.empty();
  private String peer = "n2";

  private void poll(int seconds, long ownIndex, Optional<ReplicaCondition> condition) {
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
      watch.tick(ownIndex, knowsLeader, lead);
      watch.asked(List.of("n2"));
      watch.answered(
          "n2",
          new PeerInfo(
              RaftPeerId.valueOf(peer),
              2,
              false,
              1,
              Optional.of(RaftGroup.valueOf(GROUP, List.of())),
              Map.of(),
              Optional.empty(),
              true,
              false,
              Map.of(),
              Optional.empty(),
              condition,
              Optional.empty(),
              Optional.empty()),
          GROUP);
    }
  }

  private static Optional<ReplicaCondition> at(long index) {
    return Optional.of(new ReplicaCondition(index, Optional.empty()));
  }

  private String warning() {
    return watch.warnings(lead, 0).getOrDefault("n2", "");
  }

  @Test
  void memberStuckOneEntryBehindIsReportedUntilItCatchesUp() {
    poll(5, 10, at(9));
    assertThat(watch.isHealthy("n2")).isTrue();

    poll(2, 10, at(9));
    assertThat(watch.isHealthy("n2")).isFalse();
    assertThat(warning()).startsWith("is 1 log entry behind");
    assertThat(watch.pollInterval()).hasSeconds(1);

    poll(1, 10, at(10));
    assertThat(warning()).isEmpty();
    assertThat(watch.pollInterval()).hasSeconds(5);
  }

  @Test
  void memberThatKeepsPaceUnderLoadIsHealthy() {
    for (long index = 5_000; index < 100_000; index += 5_000) {
      poll(1, index, at(index - 5_000));
      assertThat(watch.isHealthy("n2")).isTrue();
    }
  }

  @Test
  void leaderDetectsTheLagOfAnOlderVersionMemberFromItsMatchIndex() {
    lead =
        Optional.of(
            new LeaderView(
                Duration.ofMinutes(1),
                List.of(new LeaderView.Follower("n2", true, Duration.ZERO, 0))));
    poll(7, 10, Optional.empty());

    assertThat(warning()).startsWith("is 10 log entries behind");
  }

  @Test
  void peersReportedProblemCausesAWarningOnlyOnceThisNodeKnowsALeader() {
    var leaderless = Optional.of(new ReplicaCondition(10, Optional.of("knows no leader")));
    knowsLeader = false;
    poll(3, 10, leaderless);
    assertThat(watch.isHealthy("n2")).isFalse();
    assertThat(warning()).isEmpty();

    knowsLeader = true;
    poll(1, 10, leaderless);
    assertThat(warning()).startsWith("knows no leader");
  }

  @Test
  void missedPollOrAnotherDataDirectoryIsNotHealthy() {
    poll(1, 10, at(10));
    watch.unanswered("n2", new IOException("refused"));
    assertThat(watch.isHealthy("n2")).isFalse();

    peer = "n2-wiped";
    poll(1, 10, at(10));
    assertThat(watch.isHealthy("n2")).isFalse();
  }
}
