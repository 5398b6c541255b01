package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertHeld;
import static io.leasehold.store.StoreAssertions.awaitWaiting;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.FailureTolerance;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.proto.AdminProtos.ClusterReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Adding, removing and replacing members, including those that lost their data directories. */
@Execution(ExecutionMode.CONCURRENT)
final class MembershipIT {

  private static final Duration TTL = Duration.ofMinutes(1);
  private static final Duration CHANGE_LIMIT = Duration.ofMinutes(1);

  @TempDir Path root;
  @AutoClose private StoreCluster cluster;
  private final Client client = new Client(1);
  private long heldAt;

  @BeforeEach
  void start() {
    cluster = StoreCluster.start(root);
    heldAt = client.hold(cluster.leader(), "held", TTL).index();
  }

  private static void change(CompletionStage<Void> change) throws Exception {
    StoreCluster.get(change, CHANGE_LIMIT);
  }

  @Test
  void wipedMemberRejectsRequestsUntilItIsAdded() throws Exception {
    StoreNode leader = cluster.leader();
    String id = cluster.follower().node();
    cluster.stop(id);
    StoreCluster.delete(cluster.folder(id));

    StoreNode wiped = cluster.start(id);

    awaitWaiting(wiped, "members add " + id);
    assertThatThrownBy(() -> StoreCluster.get(wiped.propose(client.batch(), 1), StoreCluster.LIMIT))
        .cause()
        .isInstanceOf(ProposeException.class)
        .hasMessageContaining("members add " + id);

    change(leader.addMember(cluster.member(id)));

    assertHeld(wiped, heldAt);
    awaitUntil("the node knows that it was added", () -> wiped.status().waitsFor().isEmpty());
  }

  @Test
  void wipedMemberCanRestartWhileWaitingToBeAdded() throws Exception {
    StoreNode leader = cluster.leader();
    String id = cluster.follower().node();
    awaitWaiting(cluster.wipe(id), "members add " + id);
    cluster.stop(id);

    StoreNode again = cluster.start(id);

    awaitWaiting(again, "members add " + id);
    assertThat(again.status().members()).extracting(Member::id).contains(id).hasSize(3);
    change(leader.addMember(cluster.member(id)));
    assertHeld(again, heldAt);
  }

  /** Simulates a kill after the addition was logged, but before node.properties was updated. */
  @Test
  void memberWhoseAdditionIsOnlyInItsLogServesAfterARestart() throws Exception {
    StoreNode leader = cluster.leader();
    String id = cluster.follower().node();
    awaitWaiting(cluster.wipe(id), "members add " + id);
    Path identity = cluster.folder(id).resolve("node.properties");
    String beforehand = Files.readString(identity);
    change(leader.addMember(cluster.member(id)));
    assertHeld(cluster.node(id), heldAt);
    cluster.stop(id);
    Files.writeString(identity, beforehand);

    StoreNode again = cluster.start(id);

    assertHeld(again, heldAt);
    awaitUntil(
        "the node finds its membership in its log", () -> again.status().waitsFor().isEmpty());
    assertThat(StoreCluster.propose(again, client.batch()).status())
        .isEqualTo(BatchReply.Status.APPLIED);
  }

  @Test
  void addressOfAMemberIsNotChangedByAddingIt() throws Exception {
    Member member = cluster.member(cluster.follower().node());

    assertThatThrownBy(() ->
            change(cluster.leader().addMember(new Member(member.id(), "localhost", member.port()))))
        .cause()
        .hasMessageContaining(member.id() + " is already a member at " + member.address());
  }

  /** Otherwise the node would be listed as a voter, and then learn that it was removed. */
  @Test
  void removedMemberCannotBeAddedWithItsOldDirectory() throws Exception {
    StoreNode leader = cluster.leader();
    String id = cluster.follower().node();
    cluster.stop(id);
    change(leader.removeMember(id));

    cluster.start(id);

    assertThatThrownBy(() -> change(leader.addMember(cluster.member(id))))
        .cause()
        .isInstanceOf(ProposeException.class)
        .hasMessageContaining(id + " was removed from this cluster")
        .hasMessageContaining("new data directory");
    assertThat(leader.status().members()).hasSize(2);
  }

  /** The node's data directory still lists it as a member, until the node contacts its peers. */
  @Test
  void memberRemovedWhileDownCommitsNothingAndStops() throws Exception {
    String id = cluster.follower().node();
    cluster.stop(id);
    change(cluster.leader().removeMember(id));

    StoreNode former = cluster.start(id);

    Batch opening = new Client(2).batch(new Command.OpenSession(id, TTL.toNanos()));
    AtomicInteger attempts = new AtomicInteger();
    await("the node learns of its removal")
        .atMost(StoreCluster.LIMIT)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          assertThat(StoreCluster.attempt(former, opening, attempts.getAndIncrement())).isEmpty();
          return former.status().failure().isPresent();
        });
    assertThat(former.status().failure())
        .hasValueSatisfying(
            why -> assertThat(why).contains("was removed from its cluster").contains("add it"));
    assertThat(former.status().dismissed()).as("the removal is permanent").isTrue();
  }

  /** The wiped member has lost the entries that it committed together with the stopped member. */
  @Test
  void wipedMemberAndLaggingMemberCannotElectALeader() throws Exception {
    String behind = cluster.follower().node();
    cluster.stop(behind);
    client.call(cluster.leader(), StoreCluster.acquire("later", TTL, 2));
    String wiped = cluster.follower().node();
    String stopped = cluster.leader().node();
    cluster.stopAll();
    StoreCluster.delete(cluster.folder(wiped));

    StoreNode late = cluster.start(behind);
    StoreNode empty = cluster.start(wiped);

    awaitWaiting(empty, "members add " + wiped);
    await("several elections fail")
        .during(Duration.ofSeconds(2))
        .atMost(StoreCluster.LIMIT)
        .until(() -> late.status().leader().isEmpty());
    cluster.start(stopped);
    awaitUntil("the two intact members elect a leader", () -> late.status().leader().isPresent());
    await("the lagging member has the lease that it missed")
        .atMost(StoreCluster.LIMIT)
        .untilAsserted(() ->
            assertThat(
                    StoreCluster.get(late.readAt(late.status().appliedIndex()), StoreCluster.LIMIT)
                        .all()
                        .leases())
                .extracting(each -> each.lease().name())
                .containsExactly("held", "later"));
    // The leader now sends requests for the former member to the wiped node's address.
    await()
        .during(Duration.ofSeconds(2))
        .atMost(StoreCluster.LIMIT)
        .untilAsserted(
            () -> assertThat(empty.status().term()).as("the wiped node's term").isZero());
  }

  /** The wiped node has its predecessor's address, and so receives the entries meant for it. */
  @Test
  void wipedMemberDoesNotAcknowledgeEntriesForItsPredecessor() throws Exception {
    String stopped = cluster.follower().node();
    cluster.stop(stopped);
    String wiped = cluster.follower().node();
    StoreNode leader = cluster.leader();
    cluster.stop(wiped);
    StoreCluster.delete(cluster.folder(wiped));

    awaitWaiting(cluster.start(wiped), "members add " + wiped);

    assertThatThrownBy(() ->
            StoreCluster.get(
                leader.propose(client.batch(StoreCluster.acquire("free", TTL, 9)), 0),
                Duration.ofSeconds(3)))
        .isInstanceOfAny(ExecutionException.class, TimeoutException.class);
    awaitUntil(
        "the leader loses its quorum", () -> leader.status().role() != StoreStatus.Role.LEADER);
  }

  /** The other members start and restart with a member list that has the old address. */
  @Test
  void memberReplacedAtANewAddressIsFoundDespiteOutdatedLists() throws Exception {
    String id = cluster.follower().node();
    cluster.stop(id);
    StoreCluster.delete(cluster.folder(id));
    Member moved = FreeMembers.named(id);
    List<Member> list =
        cluster.members().stream().map(each -> each.id().equals(id) ? moved : each).toList();
    try (StoreNode elsewhere =
        StoreNode.start(StoreConfig.of("test", id, list, cluster.folder(id)))) {
      change(cluster.leader().addMember(moved));

      List<String> others = cluster.nodes().stream().map(StoreNode::node).toList();
      for (String other : others) {
        cluster.stop(other);
        StoreNode again = cluster.start(other);
        await("the restarted member knows the new address")
            .atMost(StoreCluster.LIMIT)
            .untilAsserted(() -> assertThat(again.status().members()).contains(moved));
      }
      cluster.stop(others.get(0));

      awaitUntil(
          "the moved member completes the quorum",
          () ->
              elsewhere.status().leader().filter(others.get(1)::equals).isPresent()
                  || elsewhere.status().role() == StoreStatus.Role.LEADER);
      client.call(elsewhere, StoreCluster.acquire("later", TTL, 2));
    }
  }

  @Test
  void runningMemberIsNotReplaced() throws Exception {
    StoreNode present = cluster.follower();
    String id = present.node();
    Member second = FreeMembers.named(id);
    List<Member> list =
        cluster.members().stream().map(each -> each.id().equals(id) ? second : each).toList();
    try (StoreNode twin = StoreNode.start(StoreConfig.of("test", id, list, root.resolve("twin")))) {
      awaitWaiting(twin, "members add " + id);

      assertThatThrownBy(() -> change(cluster.leader().addMember(second)))
          .cause()
          .isInstanceOf(ProposeException.class)
          .hasMessageContaining(id + " is a member and runs at " + cluster.member(id).address());
    }
    assertHeld(present, heldAt);
  }

  @Test
  void clusterGrowsFromThreeMembersToFiveAndShrinksAgain() throws Exception {
    List<Member> five = new ArrayList<>(cluster.members());
    five.addAll(List.of(FreeMembers.named("n4"), FreeMembers.named("n5")));
    List<StoreNode> more = new ArrayList<>();
    try {
      for (Member member : five.subList(3, 5)) {
        StoreNode node =
            StoreNode.start(StoreConfig.of("test", member.id(), five, root.resolve(member.id())));
        more.add(node);
        change(cluster.follower().addMember(member));
        assertHeld(node, heldAt);
      }
      awaitUntil(
          "every node lists five members",
          () -> cluster.nodes().stream().allMatch(each -> each.status().members().equals(five)));

      for (String leaves : List.of("n1", "n2")) {
        change(more.get(0).removeMember(leaves));
        StoreNode gone = cluster.node(leaves);
        awaitUntil(
            leaves + " reports its removal",
            () -> gone.status().failure().orElse("").contains("was removed"));
        cluster.stop(leaves);
      }

      assertHeld(more.get(1), heldAt);
      BatchReply reply = StoreCluster.propose(more.get(1), client.batch());
      assertThat(reply.status()).isEqualTo(BatchReply.Status.APPLIED);
      assertThat(more.get(0).status().members()).isEqualTo(five.subList(2, 5));
    } finally {
      more.forEach(StoreNode::close);
    }
  }

  @Test
  void clusterGrowsFromOneMemberToTwoAndShrinksAgain(@TempDir Path apart) throws Exception {
    List<Member> three = FreeMembers.three();
    StoreConfig alone = StoreConfig.of("single", "n1", three.subList(0, 1), apart.resolve("n1"));
    try (StoreNode first = StoreNode.start(alone)) {
      Client own = new Client(2);
      own.hold(first, "held", TTL);
      for (String id : List.of("n2", "n3")) {
        StoreConfig config = StoreConfig.of("single", id, three, apart.resolve(id));
        try (StoreNode joining = StoreNode.start(config)) {
          change(first.addMember(config.self()));
          assertThat(
                  StoreCluster.get(
                          joining.readAt(first.status().appliedIndex()), StoreCluster.LIMIT)
                      .all()
                      .leases())
              .hasSize(1);
          change(first.removeMember(id));
        }
        assertThat(own.call(first).status()).isEqualTo(BatchReply.Status.APPLIED);
      }
    }
  }

  /** Returns the configuration of a fourth node that has not been added yet. */
  private StoreConfig fourth() {
    List<Member> four = new ArrayList<>(cluster.members());
    four.add(FreeMembers.named("n4"));
    return StoreConfig.of("test", "n4", four, root.resolve("n4"));
  }

  /**
   * Flips a bit in each SST file of a node's newest snapshot.
   *
   * @param andTable whether to also corrupt the live table, which initially shares these files
   */
  private void damageSnapshot(StoreNode node, boolean andTable) throws Exception {
    StoreCluster.get(node.snapshot(), StoreCluster.LIMIT);
    List<Path> files;
    try (Stream<Path> all = Files.walk(cluster.folder(node.node()).resolve("raft"))) {
      files = all.filter(file -> file.toString().endsWith(".sst")).toList();
    }
    assertThat(files).isNotEmpty();
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 4] ^= 1;
      if (!andTable) {
        Files.delete(file);
      }
      Files.write(file, bytes);
    }
  }

  @Test
  void corruptSnapshotIsNotSentToANewMember() throws Exception {
    damageSnapshot(cluster.leader(), false);
    StoreConfig config = fourth();
    try (StoreNode newcomer = StoreNode.start(config)) {
      change(cluster.follower().addMember(config.self()));

      assertHeld(newcomer, heldAt);
      assertThat(newcomer.status().failure()).isEmpty();
    }
  }

  /** The leader detects the corruption before it sends the snapshot, and transfers leadership. */
  @Test
  void memberIsAddedEvenIfTheLeadersTableIsCorrupt() throws Exception {
    StoreNode former = cluster.leader();
    damageSnapshot(former, true);
    StoreConfig config = fourth();
    try (StoreNode newcomer = StoreNode.start(config)) {
      change(cluster.follower().addMember(config.self()));

      assertHeld(newcomer, heldAt);
      assertThat(newcomer.status().leader()).isNotEqualTo(Optional.of(former.node()));
      assertThat(former.status().warning())
          .hasValueSatisfying(why ->
              assertThat(why)
                  .contains("the table of this member is damaged")
                  .contains("docs/operations.md, A lost disk"));
      await("all four voters serve, but only the intact ones count towards the tolerance")
          .atMost(CHANGE_LIMIT)
          .untilAsserted(() -> {
            ClusterReport report =
                StoreCluster.get(newcomer.replica().administration().checkMembers(), CHANGE_LIMIT);
            assertThat(FailureTolerance.serving(report))
                .hasSize(4)
                .allSatisfy(each -> assertThat(each.getQuorum().getHealthyList()).hasSize(4));
            assertThat(FailureTolerance.of(report)).isZero();
          });
    }
  }

  @Test
  void listenerServesUntilItIsRemoved() throws Exception {
    StoreConfig fourth = fourth().asListener();
    try (StoreNode listener = StoreNode.start(fourth)) {
      change(cluster.follower().addMember(fourth.self()));
      assertHeld(listener, heldAt);
      assertThat(listener.status().role()).isEqualTo(StoreStatus.Role.LISTENER);
      awaitUntil(
          "the leader lists the listener",
          () -> cluster.leader().status().listeners().equals(List.of("n4")));
      assertThat(StoreCluster.propose(listener, client.batch()).status())
          .isEqualTo(BatchReply.Status.APPLIED);

      change(cluster.leader().removeMember("n4"));
      await("the listener reports its removal")
          .atMost(CHANGE_LIMIT)
          .until(() -> listener.status().failure().orElse("").contains("was removed"));
    }
  }

  @Test
  void listenerDoesNotCountTowardsAQuorum() throws Exception {
    StoreConfig fourth = fourth().asListener();
    try (StoreNode listener = StoreNode.start(fourth)) {
      change(cluster.follower().addMember(fourth.self()));
      cluster.stop(cluster.follower().node());
      cluster.stop(cluster.follower().node());
      awaitUntil(
          "the remaining voter has no leader",
          () -> cluster.nodes().getFirst().status().leader().isEmpty());
      assertThat(listener.status().role()).isEqualTo(StoreStatus.Role.LISTENER);
    }
  }

  @Test
  void invalidOrUnsafeMembershipChangesAreRejected() throws Exception {
    Member nobody = FreeMembers.named("n9");

    assertThatThrownBy(() -> change(cluster.leader().addMember(nobody)))
        .cause()
        .hasMessageContaining("n9 does not respond at");
    assertThatThrownBy(() -> cluster.leader().removeMember("n9"))
        .isInstanceOf(InvalidLeaseArgumentException.class);
    Member first = cluster.members().getFirst();
    assertThatThrownBy(
            () -> change(cluster.leader().addMember(new Member("n9", first.host(), first.port()))))
        .cause()
        .hasMessageContaining("is n1, not n9");

    cluster.stop(cluster.follower().node());
    String other = cluster.follower().node();
    assertThatThrownBy(() -> change(cluster.leader().removeMember(other)))
        .cause()
        .hasMessageContaining("not a majority");
    assertThat(client.call(cluster.leader()).status()).isEqualTo(BatchReply.Status.APPLIED);
  }
}
