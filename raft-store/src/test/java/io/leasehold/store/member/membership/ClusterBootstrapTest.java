package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.membership.ClusterBootstrap.Enter;
import io.leasehold.store.member.membership.ClusterBootstrap.Permission;
import io.leasehold.store.member.membership.ClusterBootstrap.Propose;
import io.leasehold.store.member.membership.ClusterBootstrap.Self;
import io.leasehold.store.member.membership.ClusterBootstrap.Step;
import io.leasehold.store.member.membership.ClusterBootstrap.Wait;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import io.leasehold.store.member.storage.PeerIdentity;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions under which nodes form or join a Raft group. */
final class ClusterBootstrapTest {

  private static final List<Member> MEMBERS = Member.parseAll("n1=h:1,n2=h:2,n3=h:3");

  private final Random random = new Random(1);

  private RaftPeerId peer(String name) {
    return peer("shop", name, MEMBERS, "");
  }

  private RaftPeerId peer(String cluster, String name, List<Member> members, String backup) {
    StoreConfig config = StoreConfig.of(cluster, name, members, Path.of("unused"));
    return PeerIdentity.create(config, backup, new UUID(0, random.nextLong())).peer();
  }

  private static Map<String, PeerInfo> responses(PeerInfo... responses) {
    return Arrays.stream(responses)
        .collect(toMap(response -> PeerIdentity.nameOf(response.peer()), response -> response));
  }

  private static PeerInfo groupless(RaftPeerId peer) {
    return PeerInfos.of(peer, false, -1, Optional.empty());
  }

  private static Step next(RaftPeerId self, List<Member> members, Map<String, PeerInfo> responses) {
    Step step = ClusterBootstrap.next(self(self, true, Optional.empty()), members, responses);
    if (!(step instanceof Propose propose)) {
      return step;
    }
    Map<String, PeerInfo> agreed = new HashMap<>(responses);
    agreed.replaceAll((_, each) -> PeerInfos.proposing(each, propose.group().getUuid().toString()));
    return ClusterBootstrap.next(self(self, true, Optional.of(propose.group())), members, agreed);
  }

  private static Permission permission(boolean isGiven) {
    return new Permission(
        isGiven ? Optional.empty() : Optional.of("bootstrap is off"), LocalDate.of(2026, 3, 31));
  }

  private static Self self(RaftPeerId peer, boolean mayBootstrap, Optional<RaftGroupId> proposed) {
    return new Self(
        peer, permission(mayBootstrap), proposed, false, Optional.empty(), Optional.empty());
  }

  private static RaftGroup group(Step step) {
    return ((Enter) step).group();
  }

  private static String why(Step step) {
    return ((Wait) step).why();
  }

  @Test
  void singleNodeFormsAGroup() {
    List<Member> alone = MEMBERS.subList(0, 1);
    RaftPeerId self = peer("shop", "n1", alone, "");

    Step step = next(self, alone, Map.of());

    assertThat(group(step).getPeers()).extracting(each -> each.getId()).containsExactly(self);
  }

  @Test
  void nodesFormTheSameGroupInAnyOrder() {
    RaftPeerId n1 = peer("n1");
    RaftPeerId n2 = peer("n2");
    RaftPeerId n3 = peer("n3");

    Step first = next(n1, MEMBERS, responses(groupless(n2), groupless(n3)));
    Step second = next(n2, MEMBERS, responses(groupless(n1), groupless(n3)));
    Step third =
        next(
            n3,
            MEMBERS,
            responses(groupless(n1), PeerInfos.of(n2, false, 7, Optional.of(group(second)))));

    assertThat(first)
        .isInstanceOfSatisfying(Enter.class, step -> assertThat(step.founds()).isTrue());
    assertThat(group(second).getGroupId()).isEqualTo(group(first).getGroupId());
    assertThat(third).isEqualTo(new Enter(group(second), true));
    assertThat(group(first).getPeer(n2).getAddress()).isEqualTo("h:2");
  }

  @Test
  void newDirectoryAdoptsTheNewestMembership() {
    RaftPeerId n2 = peer("n2");
    RaftPeerId n3 = peer("n3");
    RaftGroup newest = group(next(peer("n1"), MEMBERS, responses(groupless(n2), groupless(n3))));
    RaftGroup older =
        RaftGroup.valueOf(newest.getGroupId(), newest.getPeer(n2), newest.getPeer(n3));

    for (List<RaftPeerId> order : List.of(List.of(n2, n3), List.of(n3, n2))) {
      PeerInfo current = PeerInfos.of(order.get(0), false, 90, Optional.of(newest));
      PeerInfo lagging = PeerInfos.of(order.get(1), false, 7, Optional.of(older));

      assertThat(group(next(peer("n1"), MEMBERS, responses(current, lagging))).getPeers())
          .hasSize(3);
    }
  }

  @Test
  void bootstrapWaitsForAllMembers() {
    Step step = next(peer("n1"), MEMBERS, responses(groupless(peer("n3"))));

    assertThat(why(step)).contains("not yet reachable: n2 (h:2)").doesNotContain("n3");
  }

  /** A member that has lost its data directory has also lost its votes. */
  @Test
  void wipedMemberEntersTheGroupWithoutAVote() {
    RaftPeerId n2 = peer("n2");
    RaftPeerId n3 = peer("n3");
    RaftGroup group = group(next(peer("n1"), MEMBERS, responses(groupless(n2), groupless(n3))));

    Step step =
        next(
            peer("n1"),
            MEMBERS,
            responses(PeerInfos.of(n2, false, 7, Optional.of(group)), groupless(n3)));

    assertThat(step).isEqualTo(new Enter(group, false));
  }

  @Test
  void advisesARecoveryOnlyOnceAllMembersHaveReportedNoData() {
    PeerInfo n2 = groupless(peer("n2"));

    Step early =
        ClusterBootstrap.next(self(peer("n1"), false, Optional.empty()), MEMBERS, responses(n2));
    Step late =
        ClusterBootstrap.next(
            self(peer("n1"), false, Optional.empty()),
            MEMBERS,
            responses(n2, groupless(peer("n3"))));

    assertThat(why(early))
        .containsSubsequence(
            "if the cluster has never served",
            "bootstrap=2026-03-31",
            "otherwise start the others",
            "not yet reachable: n3")
        .doesNotContain("recover", "restore");
    assertThat(((Wait) early).isRejected()).isTrue();
    assertThat(((Wait) late).isRejected()).isTrue();
    assertThat(why(late))
        .containsSubsequence(
            "if the cluster has never served",
            "bootstrap=2026-03-31",
            "unless its replacement has begun",
            "reattach",
            "restore a backup");
  }

  @Test
  void nodeWithPermissionIsNotRejectedWhileItsPeersAreDown() {
    assertThat(((Wait) next(peer("n1"), MEMBERS, Map.of())).isRejected()).isFalse();
  }

  @Test
  void nodeCompletesABootstrapThatAPeerEnteredBeforeThePermissionEnded() {
    RaftPeerId n1 = peer("n1");
    RaftPeerId n2 = peer("n2");
    RaftGroup group = group(next(n1, MEMBERS, responses(groupless(n2), groupless(peer("n3")))));

    Step step =
        ClusterBootstrap.next(
            self(n1, false, Optional.of(group.getGroupId())),
            MEMBERS,
            responses(PeerInfos.of(n2, false, 7, Optional.of(group))));

    assertThat(step).isEqualTo(new Enter(group, true));
  }

  @Test
  void peerWithALegacyIdIsRecognizedByName() {
    Map<String, PeerInfo> responses =
        responses(groupless(RaftPeerId.valueOf("n2")), groupless(peer("n3")));

    assertThat(why(next(peer("n1"), MEMBERS, responses))).contains("n2");
  }

  @Test
  void nodeOfAnotherClusterPreventsTheBootstrap() {
    RaftPeerId foreign = peer("mill", "n2", MEMBERS, "");

    Step step = next(peer("n1"), MEMBERS, responses(groupless(foreign), groupless(peer("n3"))));

    assertThat(why(step)).contains("n2", "h:2", "another cluster");
  }

  @Test
  void swappedAddressesPreventTheBootstrap() {
    Map<String, PeerInfo> swapped =
        Map.of("n2", groupless(peer("n3")), "n3", groupless(peer("n2")));

    assertThat(why(next(peer("n1"), MEMBERS, swapped)))
        .contains("expected n2 at h:2, but the node there is n3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1=h:1,n2=h:2,n3=h:3,n4=h:4", "n2=h:2,n3=h:3"})
  void differentMemberListsPreventTheBootstrap(String list) {
    RaftPeerId other = peer("shop", "n2", Member.parseAll(list), "");

    Step step = next(peer("n1"), MEMBERS, responses(groupless(other), groupless(peer("n3"))));

    assertThat(why(step)).contains("same list of members").endsWith("differ from this node: n2");
  }

  @Test
  void differentBackupsPreventTheBootstrap() {
    RaftPeerId other = peer("shop", "n3", MEMBERS, "b");

    Step step = next(peer("n1"), MEMBERS, responses(groupless(peer("n2")), groupless(other)));

    assertThat(why(step)).contains("same backup").endsWith("differ from this node: n3");
  }

  @Test
  void memberThatWasLeftOutOfARestoreIsNotAdvisedToBootstrap() {
    Map<String, PeerInfo> restored =
        responses(
            groupless(peer("shop", "n2", MEMBERS, "b")),
            groupless(peer("shop", "n3", MEMBERS, "b")));

    Step step = ClusterBootstrap.next(self(peer("n1"), false, Optional.empty()), MEMBERS, restored);

    assertThat(why(step)).contains("same backup").doesNotContain("bootstrap=");
    assertThat(((Wait) step).isRejected()).isTrue();
  }

  @Test
  void listenerInTheInitialListPreventsTheBootstrap() {
    PeerInfo listener = PeerInfos.of(peer("n3"), true, -1, Optional.empty());

    Step step = next(peer("n1"), MEMBERS, responses(groupless(peer("n2")), listener));

    assertThat(why(step)).contains("bootstraps without listeners", "without n3");
  }

  @Test
  void nodeWaitsIfItFindsTwoGroupsWithOneName() {
    RaftPeerId n2 = peer("n2");
    RaftPeerId n3 = peer("n3");
    RaftGroup one =
        group(next(peer("n1"), MEMBERS, responses(groupless(n2), groupless(peer("n3")))));
    RaftGroup other =
        group(next(peer("n1"), MEMBERS, responses(groupless(peer("n2")), groupless(n3))));

    Step step =
        next(
            peer("n1"),
            MEMBERS,
            responses(
                PeerInfos.of(n2, false, 7, Optional.of(one)),
                PeerInfos.of(n3, false, 7, Optional.of(other))));

    assertThat(why(step)).contains("different clusters");
  }

  @Test
  void nodeThatListsOnlyItselfEntersTheGroupOfAPeerThatContactedIt() {
    List<Member> alone = MEMBERS.subList(0, 1);
    RaftPeerId n2 = peer("n2");
    RaftGroup group =
        group(next(peer("n1"), MEMBERS, responses(groupless(n2), groupless(peer("n3")))));
    PeerInfo caller = PeerInfos.of(n2, false, 7, Optional.of(group));
    Self self =
        new Self(
            peer("n1"),
            permission(true),
            Optional.empty(),
            false,
            Optional.of(caller),
            Optional.empty());

    assertThat(ClusterBootstrap.next(self, alone, Map.of())).isEqualTo(new Enter(group, false));
  }

  /** Older versions do not describe themselves when they call. */
  @Test
  void requestForAPredecessorPreventsTheBootstrap() {
    Self self =
        new Self(
            peer("n1"),
            permission(true),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.of("n2"));

    assertThat(why(ClusterBootstrap.next(self, MEMBERS.subList(0, 1), Map.of())))
        .contains("n2 calls it as a member of an existing cluster")
        .containsSubsequence("wait for its holders", "token floor", "restart this node");
  }

  /** Older versions report the addresses in their logs. */
  @Test
  void addressAtWhichAPeerRespondedOverridesTheReportedOne() {
    RaftPeerId n2 = peer("n2");
    RaftPeerId n3 = peer("n3");
    RaftGroup logged = group(next(peer("n1"), MEMBERS, responses(groupless(n2), groupless(n3))));

    RaftGroup entered =
        group(
            next(
                peer("n1"),
                Member.parseAll("n1=g:1,n2=g:2,n3=g:3"),
                responses(PeerInfos.of(n2, false, 7, Optional.of(logged)))));

    assertThat(entered.getPeer(n2).getAddress()).isEqualTo("g:2");
    assertThat(entered.getPeer(n3).getAddress()).isEqualTo("h:3");
  }

  @Test
  void copiedDirectoryThatAgreedToBootstrapAnotherGroupDoesNotJoin() {
    RaftPeerId n1 = peer("n1");
    RaftPeerId n2 = peer("n2");
    RaftGroup group = group(next(n1, MEMBERS, responses(groupless(n2), groupless(peer("n3")))));
    Self copy =
        new Self(
            n1,
            permission(true),
            Optional.of(RaftGroupId.valueOf(new UUID(1, 1))),
            true,
            Optional.empty(),
            Optional.empty());

    Step step =
        ClusterBootstrap.next(
            copy, MEMBERS, responses(PeerInfos.of(n2, false, 7, Optional.of(group))));

    assertThat(why(step)).contains("is a copy", "empty directory");
  }

  @Test
  void interruptedBootstrapIsNotResumedWithBootstrapOff() {
    RaftPeerId n1 = peer("n1");
    RaftPeerId n2 = peer("n2");
    RaftGroup group = group(next(n1, MEMBERS, responses(groupless(n2), groupless(peer("n3")))));
    Self self =
        new Self(
            n1,
            permission(false),
            Optional.of(group.getGroupId()),
            true,
            Optional.empty(),
            Optional.empty());

    Step step =
        ClusterBootstrap.next(
            self, MEMBERS, responses(PeerInfos.of(n2, false, 7, Optional.of(group))));

    assertThat(why(step)).contains("interrupted bootstrap", "bootstrap=2026-03-31");
  }

  @Test
  void bootstrapCompletesAfterAnySequenceOfCrashes() {
    for (int seed = 0; seed < 1_000; seed++) {
      Random seeded = new Random(seed);
      List<Node> nodes = MEMBERS.stream().map(member -> new Node(member.id())).toList();
      for (int step = 0; step < 100; step++) {
        nodes.get(seeded.nextInt(3)).act(seeded, nodes.get(seeded.nextInt(3)));
      }
      for (int round = 0; round < 3; round++) {
        for (Node node : nodes) {
          nodes.forEach(node::poll);
          node.decide();
        }
      }

      RaftGroup group = nodes.getFirst().group.orElseThrow();
      assertThat(nodes).as("seed %s", seed).allMatch(node -> node.votesIn(group));
    }
  }

  /** Covers lost directories, crashes and outdated responses. */
  @Test
  void noTwoGroupsEverHaveAMajority() {
    for (int seed = 0; seed < 1_000; seed++) {
      Random seeded = new Random(seed);
      List<Node> nodes = MEMBERS.stream().map(member -> new Node(member.id())).toList();
      for (int step = 0; step < 150; step++) {
        Node node = nodes.get(seeded.nextInt(3));
        if (seeded.nextInt(50) == 0) {
          node.wipe();
        }
        node.act(seeded, nodes.get(seeded.nextInt(3)));
        assertThat(groupsWithAQuorum(nodes)).as("seed %s, step %s", seed, step).hasSizeLessThan(2);
      }
    }
  }

  /** Returns the groups that have a majority. */
  private static List<RaftGroup> groupsWithAQuorum(List<Node> nodes) {
    return nodes.stream()
        .flatMap(node -> node.group.stream())
        .distinct()
        .filter(group -> nodes.stream().filter(node -> node.votesIn(group)).count() >= 2)
        .toList();
  }

  /** A node with the latest responses of its peers. */
  private final class Node {
    private final String name;
    private final Map<String, PeerInfo> received = new HashMap<>();
    private RaftPeerId id;
    private Optional<RaftGroupId> proposed = Optional.empty();
    private Optional<RaftGroup> group = Optional.empty();
    private boolean restarted;

    Node(String name) {
      this.name = name;
      this.id = peer(name);
    }

    boolean votesIn(RaftGroup other) {
      return group.equals(Optional.of(other)) && other.getPeer(id) != null;
    }

    void act(Random seeded, Node other) {
      int what = seeded.nextInt(20);
      if (what < 2) {
        restart();
      } else if (what < 13) {
        poll(other);
      } else {
        decide();
      }
    }

    void wipe() {
      proposed = Optional.empty();
      group = Optional.empty();
      restart();
    }

    void restart() {
      received.clear();
      restarted = proposed.isPresent();
      if (!restarted && group.isEmpty()) {
        id = peer(name);
      }
    }

    void poll(Node other) {
      if (other != this) {
        String proposal = other.proposed.map(each -> each.getUuid().toString()).orElse("");
        received.put(
            other.name,
            new PeerInfo(
                other.id,
                false,
                -1,
                other.group,
                Optional.empty(),
                true,
                false,
                Map.of(),
                proposal,
                PeerInfos.CAUGHT_UP,
                Map.of(),
                PeerInfos.RUN));
      }
    }

    void decide() {
      if (group.isPresent()) {
        return;
      }
      Step step =
          ClusterBootstrap.next(
              new Self(
                  id, permission(true), proposed, restarted, Optional.empty(), Optional.empty()),
              MEMBERS,
              received);
      if (step instanceof Propose propose) {
        proposed = Optional.of(propose.group());
      } else if (step instanceof Enter enter) {
        group = Optional.of(enter.group());
      }
    }
  }
}
