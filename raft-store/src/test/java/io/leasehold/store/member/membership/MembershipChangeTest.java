package io.leasehold.store.member.membership;

import static io.leasehold.store.member.membership.FakeGroup.listener;
import static io.leasehold.store.member.membership.FakeGroup.peer;
import static io.leasehold.store.member.membership.FakeGroup.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.leasehold.store.member.membership.MembershipChange.Change;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The preconditions and completion of membership changes. Completion is checked locally, because a
 * follower may get the leader's response before the entry that ends joint consensus.
 */
final class MembershipChangeTest {

  private static final String N1 = "n1@000011110000000000aa";
  private static final String N2 = "n2@000011110000000000bb";
  private static final String NEW_N2 = "n2@000011110000000000cc";
  private static final Change REPLACING =
      Change.replacing(RaftPeerId.valueOf(N2), peer(NEW_N2), true);

  static Stream<Arguments> changes() {
    List<RaftPeer> withListener = List.of(peer(N1), listener(N2));
    return Stream.of(
        arguments("a voter is removed", Change.removing("n2"), voters(N1, N2), voters(N1)),
        arguments("a listener is removed", Change.removing("n2"), withListener, voters(N1)),
        arguments("a voter is added", Change.adding(peer(N2), true), voters(N1), voters(N1, N2)),
        arguments(
            "a listener is added", Change.adding(listener(N2), false), voters(N1), withListener),
        arguments(
            "a voter is replaced",
            Change.adding(peer(NEW_N2), true),
            voters(N1, N2),
            voters(N1, NEW_N2)),
        arguments(
            "a voter is replaced automatically", REPLACING, voters(N1, N2), voters(N1, NEW_N2)));
  }

  static Stream<List<RaftPeer>> withoutTheFormerVoter() {
    return Stream.of(
        voters(N1), voters(N1, "n2@000011110000000000dd"), List.of(peer(N1), listener(N2)));
  }

  /**
   * The check cannot race with another change, because each attempt is a compare-and-set on the
   * membership that was checked.
   */
  @ParameterizedTest
  @MethodSource("withoutTheFormerVoter")
  void automaticReplacementFailsIfTheMemberWasRemovedOrReplacedMeanwhile(List<RaftPeer> now) {
    assertThatThrownBy(() -> REPLACING.from(Members.of(new FakeGroup(now, voters()))))
        .hasMessage("n2 has been removed or replaced meanwhile");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changes")
  void changeCompletesOnlyAfterJointConsensusEnds(
      String what, Change change, List<RaftPeer> before, List<RaftPeer> after) {
    FakeGroup first = new FakeGroup(before, voters());
    FakeGroup last = new FakeGroup(after, voters());

    assertThat(change.from(Members.of(first))).as(what).isEqualTo(Members.of(last));
    assertThat(change.isDoneIn(first)).as("before").isFalse();
    assertThat(change.isDoneIn(new FakeGroup(after, before))).as("in the joint phase").isFalse();
    assertThat(change.isDoneIn(last)).as("after").isTrue();
  }
}
