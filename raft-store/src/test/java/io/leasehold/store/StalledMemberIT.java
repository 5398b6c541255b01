package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.Subscription;
import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.ProposeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes and transfers while one of three members responds, but cannot append. */
final class StalledMemberIT {

  @TempDir Path root;
  private final Client client = new Client(1);
  private StoreCluster cluster;
  private StoreNode leader;
  private StoreNode healthy;
  private StoreNode stalled;
  private Subscription stall;

  @BeforeEach
  void stallAFollowerOfAnIdleCluster() {
    cluster = StoreCluster.start(root);
    client.open(cluster.leader(), Duration.ofMinutes(5));
    leader = cluster.leader();
    List<StoreNode> followers = cluster.nodes().stream().filter(node -> node != leader).toList();
    stalled = followers.get(0);
    healthy = followers.get(1);
    cluster.awaitSameIndex(stalled, leader);
    stall = StoreLock.LOG_SYNC.hold(stalled);
  }

  @AfterEach
  void stop() {
    stall.close();
    cluster.close();
  }

  private static void assertRejected(CompletionStage<?> change, String... why) {
    assertThatThrownBy(() -> get(change, LIMIT))
        .cause()
        .hasMessageContainingAll(why)
        .isInstanceOfSatisfying(
            ProposeException.class, e -> assertThat(e.certainlyNotApplied()).isTrue());
  }

  private void assertServes(StoreNode node, int members) {
    assertThat(client.call(node).status()).isEqualTo(BatchReply.Status.APPLIED);
    awaitUntil(() -> node.status().members().size() == members);
  }

  @Test
  void noMemberRemovesAHealthyVoter() {
    for (StoreNode asked : cluster.nodes()) {
      Stream.of(healthy, leader)
          .map(voter -> asked.removeMember(voter.node()))
          .toList()
          .forEach(removal -> assertRejected(removal, "not a majority", stalled.node() + ": "));
    }
    assertServes(leader, 3);
  }

  @Test
  void leadershipGoesOnlyToAMemberThatCanAppend() throws Exception {
    for (StoreNode asked : List.of(leader, stalled)) {
      assertRejected(asked.transferLeadership(stalled.node()), stalled.node() + " cannot lead now");
    }
    assertThat(get(leader.transferLeadership(healthy.node()), LIMIT)).isTrue();
  }

  @Test
  void stalledMemberCanRemoveItselfAndTheRestCanShrinkToOne() throws Exception {
    get(stalled.removeMember(stalled.node()), LIMIT);
    assertServes(leader, 2);

    get(healthy.removeMember(leader.node()), LIMIT);
    assertServes(healthy, 1);
  }

  @Test
  void healthyVoterCanBeRemovedOnceAnotherIsAdded() throws Exception {
    List<Member> four = new ArrayList<>(cluster.members());
    four.add(FreeMembers.named("n4"));
    try (StoreNode added =
        StoreNode.start(StoreConfig.of("test", "n4", four, root.resolve("n4")))) {
      get(healthy.addMember(four.get(3)), LIMIT);
      get(leader.removeMember(healthy.node()), LIMIT);

      assertServes(added, 3);
    }
  }

  /** With two of four voters stalled, the cluster would have no quorum. */
  @Test
  void newMemberBecomesAVoterOnlyOnceItHasCaughtUp() throws Exception {
    List<Member> four = new ArrayList<>(cluster.members());
    four.add(FreeMembers.named("n4"));
    try (StoreNode added =
        StoreNode.start(StoreConfig.of("test", "n4", four, root.resolve("n4")))) {
      awaitUntil(() -> added.status().waitsFor().orElse("").contains("members add"));
      Subscription alsoStalled = StoreLock.LOG_SYNC.hold(added);
      CompletionStage<Void> addition;
      try {
        addition = leader.addMember(four.get(3));

        await()
            .during(Duration.ofSeconds(8))
            .atMost(Duration.ofSeconds(20))
            .until(() -> leader.status().members().size() == 3);
        assertServes(leader, 3);
      } finally {
        alsoStalled.close();
      }

      get(addition, LIMIT);
      assertServes(added, 4);
    }
  }
}
