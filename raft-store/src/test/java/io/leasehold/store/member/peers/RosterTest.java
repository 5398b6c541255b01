package io.leasehold.store.member.peers;

import static io.leasehold.store.member.membership.FakeGroup.listener;
import static io.leasehold.store.member.membership.FakeGroup.peer;
import static io.leasehold.store.member.membership.FakeGroup.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.membership.FakeGroup;
import io.leasehold.time.VirtualTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Lookup of the current members by name. */
final class RosterTest {

  private static final List<Member> LIST = Member.parseAll("n1=h:1,n2=h:2,n3=h:3");
  private static final String N1 = "n1@000011110000000000aa";
  private static final String N2 = "n2@000011110000000000bb";
  private static final String N3 = "n3@000011110000000000cc";
  private static final String NEW_N3 = "n3@000011110000000000dd";
  private static final String N4 = "n4@000011110000000000ee";

  private final VirtualTime time = new VirtualTime();

  @AutoClose
  private final Roster roster =
      new Roster(
          StoreConfig.of("c", "n1", LIST, Path.of("unused")),
          RaftPeerId.valueOf(N1),
          RosterTest::addressOf,
          member ->
              new MemberLink(
                  member, TestChannels.from("n1", Optional.empty()), time, Runnable::run));

  @Test
  void configuredListAppliesBeforeTheGroupExists() {
    assertThat(roster.members()).isEqualTo(LIST);
    assertThat(roster.others()).containsExactly("n2", "n3");
    assertThat(roster.isMember()).isFalse();
  }

  @Test
  void raftConfigurationOverridesTheConfiguredList() {
    roster.update(new FakeGroup(voters(N1, N2, N4), voters()), false);

    assertThat(roster.members()).isEqualTo(Member.parseAll("n1=h:1,n2=h:2,n4=g:9"));
    assertThat(roster.isMember()).isTrue();
    assertThat(roster.peer("n2")).isEqualTo(RaftPeerId.valueOf(N2));
    assertThat(roster.link("n3")).as("the link to the removed member").isEmpty();
  }

  @Test
  void linkToAnUnchangedMemberIsReused() {
    MemberLink before = roster.link("n2").orElseThrow();

    roster.update(new FakeGroup(voters(N1, N2, N4), voters()), false);

    assertThat(roster.link("n2")).containsSame(before);
    assertThat(roster.link("n4").map(MemberLink::member)).contains(Member.parse("n4=g:9"));
  }

  @Test
  void nameResolvesToTheNewPeerDuringAReplacement() {
    roster.update(new FakeGroup(voters(N1, N2, NEW_N3), voters(N1, N2, N3)), false);

    assertThat(roster.peer("n3")).isEqualTo(RaftPeerId.valueOf(NEW_N3));
    assertThat(roster.voters()).hasSize(3);
  }

  @Test
  void nodeIsNotAMemberIfTheGroupListsAnotherOfItsDirectories() {
    roster.update(new FakeGroup(voters("n1@000011110000000000ff", N2, N3), voters()), false);

    assertThat(roster.isMember()).isFalse();
    assertThat(roster.peer("n1")).as("in requests to itself").isEqualTo(RaftPeerId.valueOf(N1));
  }

  @Test
  void provisionalListenerIsNotAMember() {
    FakeGroup group = new FakeGroup(List.of(peer(N2), peer(N3), listener(N1)), voters());

    roster.update(group, true);

    assertThat(roster.isMember()).isFalse();
    assertThat(roster.update(group, true)).as("an unchanged configuration").isFalse();
  }

  @Test
  void listenersAreMembersThatDoNotVote() {
    roster.update(new FakeGroup(List.of(peer(N1), peer(N2), listener(N3)), voters()), false);

    assertThat(roster.listeners()).containsExactly("n3");
    assertThat(roster.voters()).extracting(Member::id).containsExactly("n1", "n2");
    assertThat(roster.members()).hasSize(3);
  }

  /** Returns the configured address for the first three peers, and the group's for later ones. */
  private static String addressOf(RaftPeer peer) {
    int known = List.of(N1, N2, N3).indexOf(peer.getId().toString());
    return known < 0 ? peer.getAddress() : LIST.get(known).address();
  }
}
