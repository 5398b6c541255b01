package io.leasehold.store;

import static io.leasehold.store.StoreAssertions.assertHeld;
import static io.leasehold.store.StoreAssertions.assertKeepsWaiting;
import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.config.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** With {@code bootstrap=false}, only existing data forms a cluster. */
@Execution(ExecutionMode.CONCURRENT)
final class NoBootstrapIT {

  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir Path root;

  @Test
  void emptyMembersWaitUntilAllOfThemMayBootstrap() {
    try (StoreCluster cluster =
        StoreCluster.start(root, FreeMembers.three(), NoBootstrapIT::withoutBootstrap)) {
      cluster.nodes().forEach(node -> assertKeepsWaiting(node, "bootstrap is off"));

      for (String id : List.of("n1", "n2")) {
        cluster.stop(id);
        cluster.start(id, own -> own.withBootstrap(true));
      }
      assertKeepsWaiting(cluster.node("n1"), "n3 may not bootstrap");
      assertKeepsWaiting(cluster.node("n2"), "n3 may not bootstrap");

      cluster.stop("n3");
      cluster.start("n3", own -> own.withBootstrap(true));
      assertThat(cluster.leader().status().members()).hasSize(3);
    }
  }

  @Test
  void singleEmptyMemberWaits() {
    try (StoreCluster cluster =
        StoreCluster.start(
            root, List.of(FreeMembers.named("n1")), NoBootstrapIT::withoutBootstrap)) {
      assertKeepsWaiting(cluster.node("n1"), "bootstrap is off");
    }
  }

  @Test
  void existingClusterRestartsAndReplacesAWipedMember() throws Exception {
    try (StoreCluster cluster = StoreCluster.start(root)) {
      Client client = new Client(1);
      long index = client.hold(cluster.leader(), "held", TTL).index();
      cluster.stopAll();
      StoreCluster.delete(cluster.folder("n1"));

      for (Member member : cluster.members()) {
        cluster.start(
            member.id(), own -> withoutBootstrap(own).withAutoReplaceAfter(Duration.ofSeconds(1)));
      }

      awaitUntil(() -> cluster.node("n1").status().waitsFor().isEmpty());
      assertHeld(cluster.node("n1"), index);
    }
  }

  @Test
  void restoredAndRecoveredDirectoriesBootstrap() throws Exception {
    Path backup = root.resolve("leases.zip");
    long index;
    try (StoreCluster old = StoreCluster.start("old", root, List.of(FreeMembers.named("old")))) {
      Client client = new Client(1);
      index = client.hold(old.leader(), "held", TTL).index();
      StoreCluster.get(old.leader().backup(backup), LIMIT);
    }
    List<Member> three = FreeMembers.three();
    for (Member member : three) {
      WithoutWait.restore(
          backup, StoreConfig.of("test", member.id(), three, root.resolve(member.id())));
    }
    List<Member> one = List.of(FreeMembers.named("alone"));
    WithoutWait.recover(
        root.resolve("old"), StoreConfig.of("test", "alone", one, root.resolve("alone")));

    for (List<Member> members : List.of(three, one)) {
      try (StoreCluster cluster =
          StoreCluster.start(root, members, NoBootstrapIT::withoutBootstrap)) {
        assertHeld(cluster.leader(), index);
      }
    }
  }

  private static StoreConfig withoutBootstrap(StoreConfig own) {
    return own.withBootstrap(false);
  }
}
