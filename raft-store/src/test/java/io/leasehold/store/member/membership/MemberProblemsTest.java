package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.member.peers.PauseDetector;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import io.leasehold.store.member.peers.ReplicaCondition;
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
          "n1", new PauseDetector("n1", time), time, RaftPeerId::valueOf, (_, _) -> "was wiped");
  private boolean knowsLeader = true;

  private String peer = "n2";

  private void poll(int seconds, long ownIndex, ReplicaCondition condition) {
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
      watch.tick(ownIndex, knowsLeader, Optional.empty());
      watch.asked(List.of("n2"));
      watch.answered(
          "n2",
          new PeerInfo(
              RaftPeerId.valueOf(peer),
              false,
              1,
              Optional.of(RaftGroup.valueOf(GROUP, List.of())),
              Optional.empty(),
              true,
              false,
              Map.of(),
              "",
              condition,
              Map.of(),
              PeerInfos.RUN),
          GROUP);
    }
  }

  private static ReplicaCondition at(long index) {
    return PeerInfos.condition(index, Optional.empty());
  }

  private String warning() {
    return watch.warnings(Optional.empty(), 0).getOrDefault("n2", "");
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
  void peersReportedProblemCausesAWarningOnlyOnceThisNodeKnowsALeader() {
    var leaderless = PeerInfos.condition(10, Optional.of("knows no leader"));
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
