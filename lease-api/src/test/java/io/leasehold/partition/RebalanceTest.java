package io.leasehold.partition;

import static io.leasehold.partition.Group.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseStatus;
import io.leasehold.servers.Warnings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RebalanceTest {

  @AutoClose private final Group group = new Group();
  @AutoClose private final Warnings warnings = Warnings.about("orders");

  @Test
  void singleWorkerTakesAllPartitionsEvenIfTheyExceedItsConcurrentAcquireLimit() {
    Partitions a = group.join("a", 600);

    assertThat(a.owned()).isEqualTo(IntStream.range(0, 600).boxed().toList());
    assertThat(a.unassigned()).isEmpty();
    assertThat(a.statistics().taskStarts()).isEqualTo(600);
  }

  @Test
  void thirdWorkerCausesNoMoveBetweenTheFirstTwo() {
    Partitions a = group.join("a", 10);
    Partitions b = group.join("b", 10);
    group.runs.clear();

    Partitions c = group.join("c", 10);

    assertThat(a.owned()).containsExactly(0, 1, 2, 3);
    assertThat(b.owned()).containsExactly(5, 6, 7);
    assertThat(c.owned()).containsExactly(4, 8, 9);
    assertThat(group.runs).extracting(Group.Run::node).containsExactly("c", "c", "c");
    assertThat(c.statistics().workers()).isEqualTo(3);
  }

  @Test
  void taskRunsUntilItsSuccessorHasQueuedAndStaysIfThatWorkerLeavesImmediately() {
    Partitions a = group.join("a", 2);
    Partitions b =
        Partitions.builder(group.cluster.node("b"), Group.settings("b"), 2)
            .timer(group.time)
            .startAsync(_ -> new CompletableFuture<>());

    group.time.advance(Duration.ofMillis(100));
    assertThat(group.leases("orders/partitions/")).map(LeaseStatus::waiters).containsExactly(0, 1);
    group.leave(b);

    assertThat(a.owned()).containsExactly(0, 1);
    assertThat(group.runs).hasSize(2);
  }

  @Test
  void twoPartitionsOnThreeWorkersStayPutUntilOneLeaves() {
    Partitions a = group.join("a", 2);
    group.join("b", 2);
    group.runs.clear();
    Partitions c = group.join("c", 2);

    group.time.advance(TTL.multipliedBy(20));
    assertThat(group.runs).isEmpty();

    group.leave(a);
    assertThat(c.owned()).containsExactly(0);
    assertThat(group.runs).hasSize(1);
  }

  @Test
  void rollingDeploymentMovesOnlyEachLeaversAndJoinersShare() {
    Deque<Partitions> workers = new ArrayDeque<>();
    IntStream.range(0, 7).forEach(i -> workers.add(group.join("old" + i, 100)));
    group.runs.clear();

    for (int i = 0; i < 7; i++) {
      group.leave(workers.remove());
      workers.add(group.join("new" + i, 100));
    }

    assertThat(group.runs).hasSize(7 * (15 + 14));
    assertThat(workers).allSatisfy(it -> assertThat(it.owned()).hasSizeBetween(14, 15));
    assertThat(warnings.messages()).isEmpty();
  }

  @Test
  void workersWithTheSameOwnerOnOneProviderSplitThePartitions() {
    Partitions first = group.join("a", 4);
    Partitions second = group.join("a", 4);

    assertThat(first.owned()).containsExactly(0, 1);
    assertThat(second.owned()).containsExactly(2, 3);
  }

  @Test
  void everyWorkerFindsOwnerValueAndToken() {
    Partitions router = group.join("router", 2, builder -> builder.maxPerWorker(0));
    assertThat(router.ownerOf(1)).isEmpty();

    group.join("a#1", 2);

    assertThat(router.owned()).isEmpty();
    assertThat(router.ownerOf(1))
        .contains(new PartitionOwner("a#1", "a#1:8080", group.last(1).context().fencingToken()));
  }

  @Test
  void singlePartitionGoesToTheWorkerWithTheHighestPriority() {
    Partitions standby = group.join("standby", 1);
    Partitions preferred = group.join("preferred", 1, builder -> builder.priority(1));
    Partitions equal = group.join("equal", 1, builder -> builder.priority(1));
    assertThat(preferred.owned()).containsExactly(0);

    group.leave(preferred);
    assertThat(equal.owned()).containsExactly(0);
    group.leave(equal);
    assertThat(standby.owned()).containsExactly(0);
  }

  @Test
  void capThatLeavesPartitionsUnassignedIsReportedOnce() {
    Partitions a = group.join("a", 5, builder -> builder.maxPerWorker(2));
    group.time.advance(TTL.multipliedBy(3));

    assertThat(a.unassigned()).containsExactly(2, 3, 4);
    assertThat(warnings.onlyMessage()).contains("3 unassigned", "maxPerWorker");

    assertThat(group.join("b", 5).owned()).containsExactly(2, 3, 4);
  }

  @Test
  void newPartitionCountAppliesOnlyAfterAllOldTasksHaveStopped() {
    Partitions old = group.join("old", 4);
    Partitions next = group.join("new", 2);
    assertThat(next.owned()).isEmpty();
    assertThat(next.unassigned()).containsExactly(0, 1);
    assertThat(warnings.onlyMessage()).contains("4 partitions instead of 2");

    group.stuck = partition -> partition == 3;
    group.leave(old);
    assertThat(next.owned()).isEmpty();

    group.last(3).ended().complete(null);
    group.settle();
    assertThat(next.owned()).containsExactly(0, 1);
  }

  @Test
  void workerStaysIdleIfTheOldestWorkerHasAnotherFormatVersion() {
    var future = Group.settings("x").withName("orders/workers/x").withValue("2 unknown");
    assertThat(group.cluster.node("x").lease(future).acquire()).isCompletedWithValue(true);

    assertThat(group.join("a", 2).owned()).isEmpty();
    assertThat(warnings.onlyMessage()).contains("another version");
  }

  @Test
  void unrelatedLeasesUnderThePrefixAreIgnored() {
    for (String name : List.of("orders/workers", "orders/partitions", "orders/eu")) {
      var settings = Group.settings("x").withName(name);
      group.join("x" + name, Partitions.builder(group.cluster.node("x"), settings, 1));
      group.runs.clear();
    }
    var padded = Group.settings("x").withName("orders/partitions/01");
    assertThat(group.cluster.node("x").lease(padded).acquire()).isCompletedWithValue(true);

    assertThat(group.join("a", 2).owned()).containsExactly(0, 1);
  }

  @Test
  void leaseNamesAndValuesKeepTheirStoredFormat() {
    group.join("a", 2, builder -> builder.maxPerWorker(1).priority(-3));

    List<LeaseStatus> leases = group.leases("");
    String id = leases.getFirst().owner();
    assertThat(group.last(0).context().leaseName()).isEqualTo("orders/partitions/0");
    assertThat(id).matches("a#[0-9a-f]{12}");
    assertThat(leases)
        .map(lease -> lease.name() + "|" + lease.owner() + "|" + lease.value())
        .containsExactly(
            "orders/partitions/0|" + id + "|1 2",
            "orders/workers/" + id + "|" + id + "|1 2 1 -3 a:8080");
  }
}
