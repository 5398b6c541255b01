package io.leasehold.store.member.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The local node is n1, and has a new data directory. */
final class LostDataTest {

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

  private static final String OLD = "@" + "0".repeat(20);
  private static final String NEW = "@" + "0".repeat(19) + "1";

  private final LostData lost = new LostData();
  private Optional<String> problem = Optional.of("knows no leader");

  private static List<ConfiguredMember> members(int voters, int listeners) {
    return IntStream.rangeClosed(1, voters + listeners)
        .mapToObj(i ->
            new ConfiguredMember(
                new Member("n" + i, "host", i), RaftPeerId.valueOf("n" + i + OLD), i <= voters))
        .toList();
  }

  private void responds(int node, boolean isNew, RaftGroupId group, List<ConfiguredMember> known) {
    List<RaftPeer> peers =
        known.stream().map(each -> RaftPeer.newBuilder().setId(each.peer()).build()).toList();
    lost.answered(
        new PeerInfo(
            RaftPeerId.valueOf("n" + node + (isNew ? NEW : OLD)),
            false,
            -1,
            Optional.of(RaftGroup.valueOf(group, peers)),
            Optional.empty(),
            true,
            isNew,
            Map.of(),
            "",
            PeerInfos.condition(0, problem),
            Map.of(),
            PeerInfos.RUN));
  }

  private String advice(List<ConfiguredMember> members) {
    return lost.advice(members, "n1", true, GROUP).orElse("none");
  }

  @ParameterizedTest
  @CsvSource({
    "3, 0, 1, none",
    "3, 0, 2, keep the directories of [n3]",
    "3, 0, 3, no member has",
    "3, 1, 3, keep the directories of [n4]",
    "2, 0, 1, keep the directories of [n2]",
    "4, 0, 2, no majority",
    "5, 0, 2, none",
    "5, 0, 3, no majority"
  })
  void adviceDependsOnWhoStillHasData(int voters, int listeners, int wiped, String expected) {
    List<ConfiguredMember> members = members(voters, listeners);
    for (int node = 2; node <= members.size(); node++) {
      responds(node, node <= wiped, GROUP, members);
    }

    assertThat(advice(members)).contains(expected);
  }

  @Test
  void lossOnEveryMemberCitesTheChoiceOfRemediesInsteadOfTheBootstrap() {
    List<ConfiguredMember> members = members(3, 0);
    responds(2, true, GROUP, members);
    responds(3, true, GROUP, members);

    assertThat(advice(members)).endsWith("(docs/operations.md, Lost or damaged data)");
  }

  @Test
  void unresponsiveMemberMayHaveItsData() {
    List<ConfiguredMember> members = members(3, 0);
    responds(2, true, GROUP, members);
    responds(3, true, GROUP, members);

    lost.unanswered("n3");
    assertThat(advice(members)).contains("keep the directories of [n3]");
    lost.unanswered("n2");
    assertThat(advice(members)).isEqualTo("none");
  }

  @Test
  void emptyCopyOfARunningMemberAdvisesNoRecovery() {
    problem = Optional.empty();
    responds(2, false, GROUP, members(2, 0));

    assertThat(advice(members(2, 0))).isEqualTo("none");
  }

  @Test
  void outdatedMembershipGivesNoAdvice() {
    responds(2, true, GROUP, members(3, 0));
    responds(3, false, GROUP, members(5, 0));

    assertThat(advice(members(3, 0))).isEqualTo("none");
  }

  @Test
  void nodeOfAnotherClusterDoesNotCount() {
    responds(2, true, RaftGroupId.valueOf(new UUID(2, 2)), members(3, 0));

    assertThat(advice(members(3, 0))).isEqualTo("none");
  }
}
