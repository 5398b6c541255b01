package io.leasehold.contract;

import static io.leasehold.contract.Scene.N1;
import static io.leasehold.contract.Scene.N2;
import static io.leasehold.contract.Scene.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseStatus;
import io.leasehold.contract.ContractCluster.Capability;
import io.leasehold.contract.PartitionGroup.Run;
import io.leasehold.partition.PartitionOwner;
import io.leasehold.partition.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules of {@link Partitions}. Workers join one at a time, so their ranks are known. */
public interface PartitionRules {

  Scene scene();

  private static List<Run> cancelled(PartitionGroup group, String node) {
    return group.running(node).stream().filter(run -> run.context.isCancelled()).toList();
  }

  private static boolean reportsOwners(Partitions observer, List<Run> runs) {
    return runs.stream()
        .allMatch(run ->
            observer
                .ownerOf(run.context.partition())
                .equals(
                    Optional.of(
                        new PartitionOwner(
                            PartitionGroup.OWNER, run.node, run.context.fencingToken()))));
  }

  @Test
  @DisplayName("R103 A partition's task stops before the next one starts, with a greater token")
  default void taskStopsBeforeItsSuccessorStarts() {
    Scene scene = scene();
    try (PartitionGroup group = new PartitionGroup(scene, 4)) {
      group.join(N1);
      group.awaitLoads(4, 0, 0);
      group.ignoreCancellation();

      group.join(N2);
      scene.until("two tasks are cancelled", () -> cancelled(group, N1).size() == 2);
      List<Run> moving = cancelled(group, N1);
      group.assertStable();
      assertThat(moving).allMatch(run -> run.context.isHeld() && !run.context.checkAlive());

      moving.get(1).stop();
      group.awaitLoads(3, 1, 0);
      assertThat(moving.get(0).context.isHeld()).as("the slow task keeps its lease").isTrue();
      moving.get(0).stop();
      group.awaitLoads(2, 2, 0);
    }
  }

  @Test
  @DisplayName("R104 All partitions are assigned, and loads differ by at most one")
  default void loadsDifferByAtMostOne() {
    try (PartitionGroup group = new PartitionGroup(scene(), 11)) {
      group.join(N1);
      group.awaitLoads(11, 0, 0);
      group.join(N2);
      group.awaitLoads(6, 5, 0);
      group.join(N3);
      group.awaitLoads(4, 4, 3);
      group.assertStable();
    }
  }

  @Test
  @DisplayName("R105 A join or leave moves the fewest partitions that restore the balance")
  default void joinAndLeaveMoveTheMinimum() {
    try (PartitionGroup group = new PartitionGroup(scene(), 10)) {
      group.join(N1);
      group.awaitLoads(10, 0, 0);
      group.join(N2);
      group.awaitLoads(5, 5, 0);

      int beforeJoin = group.starts();
      group.join(N3);
      group.awaitLoads(4, 3, 3);
      group.assertStable();
      assertThat(group.starts() - beforeJoin).as("moves for the join").isEqualTo(3);

      int beforeLeave = group.starts();
      group.leave(N1);
      group.awaitLoads(0, 5, 5);
      group.assertStable();
      assertThat(group.starts() - beforeLeave).as("moves for the leave").isEqualTo(4);
    }
  }

  @Test
  @DisplayName("R106 A crashed worker's partitions move once its leases have expired")
  default void survivorsTakeOverAfterACrash() {
    Scene scene = scene();
    scene.require(Capability.CRASH);
    try (PartitionGroup group = new PartitionGroup(scene, 6)) {
      Partitions survivor = group.join(N1);
      group.awaitLoads(6, 0, 0);
      group.join(N2);
      group.join(N3);
      group.awaitLoads(2, 2, 2);

      group.crash(N3);

      group.awaitLoads(3, 3, 0);
      scene.until("the crashed worker is gone", () -> survivor.statistics().workers() == 2);
    }
  }

  @Test
  @DisplayName("R107 No worker exceeds its cap, and higher priorities are served first")
  default void capLimitsAndPriorityOrders() {
    Scene scene = scene();
    try (PartitionGroup group = new PartitionGroup(scene, 5)) {
      Partitions capped = group.join(N1, builder -> builder.maxPerWorker(3));
      group.awaitLoads(3, 0, 0);
      scene.until("two partitions are reported", () -> capped.unassigned().size() == 2);
      group.assertStable();
      assertThat(group.starts()).isEqualTo(3);

      group.join(N2, builder -> builder.priority(1));

      group.awaitLoads(2, 3, 0);
      scene.until("no partition is reported", () -> capped.unassigned().isEmpty());
    }
  }

  @Test
  @DisplayName("R108 Every worker learns the owner, value and token of each partition")
  default void workersLearnTheOwners() {
    Scene scene = scene();
    try (PartitionGroup group = new PartitionGroup(scene, 4)) {
      Partitions first = group.join(N1);
      group.awaitLoads(4, 0, 0);
      Partitions second = group.join(N2);
      group.awaitLoads(2, 2, 0);

      for (Partitions observer : List.of(first, second)) {
        scene.until(
            "the owners are known",
            () ->
                reportsOwners(observer, group.running(N1))
                    && reportsOwners(observer, group.running(N2)));
      }
      List<Integer> moved =
          group.running(N2).stream().map(run -> run.context.partition()).sorted().toList();
      assertThat(second.owned()).isEqualTo(moved);
    }
  }

  @Test
  @DisplayName("R109 Closing a provider stops its partitions' tasks and then frees them")
  default void closeStopsTasksAndFreesPartitions() {
    Scene scene = scene();
    try (PartitionGroup group = new PartitionGroup(scene, 4)) {
      group.join(N3);
      group.awaitLoads(0, 0, 4);
      group.join(N1);
      group.awaitLoads(2, 0, 2);
      List<Run> closed = group.running(N3);

      scene.cluster().close(N3);

      assertThat(closed).allMatch(run -> run.stopped.isDone() && run.heldWhenCancelled);
      List<LeaseStatus> held =
          scene.await("the leases", scene.inspector(N1).listPrefix(scene.name() + "/", "", 10));
      assertThat(held).extracting(LeaseStatus::node).containsOnly(scene.cluster().reportedName(N1));
      group.awaitLoads(4, 0, 0);
    }
  }

  @Test
  @DisplayName("R118 A worker whose tasks all keep failing leaves its share to healthy workers")
  default void failingWorkerGivesUpItsShare() {
    try (PartitionGroup group = new PartitionGroup(scene(), 4)) {
      group.failOn(N1);
      Partitions bad = group.join(N1);
      scene().until("repeated failures", () -> !bad.statistics().failing().isEmpty());
      assertThat(bad.statistics().backingOff()).as("the only worker keeps trying").isFalse();

      group.join(N2);
      group.awaitLoads(0, 4, 0);
    }
  }

  @Test
  @DisplayName("R119 A running task is stopped for a move only once a successor has queued")
  default void taskKeepsRunningWithoutASuccessor() {
    try (PartitionGroup group = new PartitionGroup(scene(), 2)) {
      Partitions worker = group.join(N1);
      group.awaitLoads(2, 0, 0);

      group.joinWithoutWorking(N2);
      scene().until("the registration", () -> worker.statistics().workers() == 2);
      scene().always(Duration.ofMillis(500), "both tasks run", () -> worker.owned().size() == 2);
    }
  }

  @Test
  @DisplayName("R120 A partition that stays free is adopted by a worker with room")
  default void freePartitionIsAdopted() {
    try (PartitionGroup group = new PartitionGroup(scene(), 2)) {
      Partitions idle = group.joinWithoutWorking(N2);
      scene().until("the registration", () -> idle.statistics().workers() == 1);

      group.join(N1);
      group.awaitLoads(2, 0, 0);
    }
  }
}
