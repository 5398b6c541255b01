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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which members' syncs the {@link MemberWatch} of n1 counts towards a commit. */
final class QuorumSyncTimeTest {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3", "n4", "n5");

  private final VirtualTime time = new VirtualTime();
  private final MemberWatch watch =
      new MemberWatch(
          "n1", new PauseDetector("n1", time), time, RaftPeerId::valueOf, (_, _) -> "was wiped");

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          # case, voters, leader, each member's sync in ms from n1 on, expected
          a sole voter,                       1, n1, 7,                      7
          a slow spare follower,              3, n1, 1 2 200,                2
          this member is the slow spare,      3, n2, 200 2 3,                200
          the leader has had a long stall,    3, n2, 1 9000 3,               500
          both followers are slow,            3, n1, 1 300 200,              200
          the fast follower has died,         3, n1, 1 2:dead 200,           200
          the slow follower has died,         3, n1, 1 2 200:dead,           2
          this member is slow and needed,     3, n2, 200 2 3:dead,           200
          this member is a slow leader,       3, n1, 200 2 3,                200
          another member is a slow leader,    3, n2, 1 200 3,                200
          a slow leader has died,             3, n2, 1 200:dead 3,           1
          a stall is not normal,              3, n1, 1 2:dead 9000:stalled,  1
          a listener completes no majority,   3, n1, 1 200 200 2,            200
          an old release counts as fast,      3, n1, 1 2:unreported 200,     1
          two of four are slow,               4, n1, 1 2 200 300,            200
          two of five are slow,               5, n1, 1 200 3 200 2,          3
          three of five are slow,             5, n1, 1 400 300 200 2,        200
          a follower needs a slow follower,   5, n2, 1 2 200 3:dead 4:dead,  200
          a follower needs no slow follower,  5, n2, 1 2 200 3 400:dead,     3
          """)
  void aCommitWaitsForTheLeaderAndTheFastestHealthyFollowers(
      String name, int voters, String leader, String syncs, long expected) {
    String[] members = syncs.split(" ", -1);
    watch.asked(MEMBERS.subList(1, members.length));
    for (int i = 1; i < members.length; i++) {
      report(MEMBERS.get(i), members[i]);
    }

    assertThat(watch.quorumSyncTime(MEMBERS.subList(0, voters), leader, "n1", syncTime(members[0])))
        .as(name)
        .hasMillis(expected);
  }

  private static Duration syncTime(String state) {
    return Duration.ofMillis(Long.parseLong(state.split(":", -1)[0]));
  }

  private void report(String member, String state) {
    ReplicaCondition condition =
        new ReplicaCondition(
            0,
            state.endsWith("stalled") ? Optional.of("has a stalled disk") : Optional.empty(),
            Optional.of(Duration.ofSeconds(9)), // one stalled sync, which must not count
            state.endsWith("unreported") ? Duration.ZERO : syncTime(state),
            false,
            false,
            Optional.empty());
    watch.answered(
        member,
        new PeerInfo(
            RaftPeerId.valueOf(member),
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
    if (state.endsWith("dead")) {
      watch.unanswered(member, new IOException("connection refused"));
    }
  }
}
