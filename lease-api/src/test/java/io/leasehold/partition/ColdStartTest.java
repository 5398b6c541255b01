package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.testing.DroppedCallbacks;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ColdStartTest {

  @Test
  void workersThatArriveTogetherStartEachTaskOnce() {
    try (Group group = new Group()) {
      List<Partitions> workers =
          IntStream.range(0, 4).mapToObj(number -> group.join("n" + number, 3_000)).toList();
      group.time.advance(Duration.ofSeconds(3));

      assertThat(workers).allSatisfy(worker -> assertThat(worker.owned()).hasSize(750));
      assertThat(group.runs).hasSize(3_000);
    }
  }

  @Test
  void firstWorkerOfALargeGroupRegistersImmediatelyButDelaysItsTasks() {
    try (Group group = new Group()) {
      Partitions worker = group.join("a", 3_000);
      assertThat(group.leases("orders/")).hasSize(1);
      group.settle();
      assertThat(worker.owned()).isEmpty();
      group.settle();
      assertThat(worker.owned()).hasSize(3_000);
    }
  }

  @Test
  void workerThatJoinsARunningGroupGetsItsShareWithoutDelay() {
    try (Group group = new Group()) {
      Partitions first = group.join("a", 3_000);
      group.time.advance(Duration.ofSeconds(2));
      assertThat(first.owned()).hasSize(3_000);

      assertThat(group.join("b", 3_000).owned()).hasSize(1_500);
    }
  }

  @Test
  void workerThatClosesBeforeItRegistersLeavesNothing() {
    try (Group group = new Group()) {
      LeaseProvider slow = DroppedCallbacks.of(group.cluster.node("a"), "listPrefix"::equals);
      Partitions worker = group.join("a", Partitions.builder(slow, Group.settings("a"), 3_000));
      assertThat(group.leases("orders/")).isEmpty();

      assertThat(worker.shutdown()).isCompleted();

      group.time.advance(Duration.ofSeconds(2));
      assertThat(group.leases("orders/")).isEmpty();
    }
  }

  @Test
  void arrivingWorkersPostponeTheFirstAssignmentAtMostTenTimes() {
    ColdStart start = new ColdStart(10_000);

    assertThat(IntStream.rangeClosed(1, 11).mapToLong(it -> start.nextPause(it, false).toSeconds()))
        .containsExactly(2L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 2L, 0L);
  }

  @Test
  void firstAssignmentIsNeverPostponedOnceAPartitionHasBeenHeld() {
    ColdStart start = new ColdStart(10_000);

    assertThat(start.nextPause(2, true)).isZero();
    assertThat(start.nextPause(3, false)).isZero();
  }

  @Test
  void firstAssignmentIsNotPostponedWithFewerThan1000Partitions() {
    assertThat(new ColdStart(999).nextPause(1, false)).isZero();
  }

  @Test
  void acquiresAreThrottledOnlyWithManyFreePartitionsAndManyWorkers() {
    assertThat(ColdStart.acquiresMax(10_000, 100)).isEqualTo(5);
    assertThat(ColdStart.acquiresMax(10_000, 1_000)).isOne();
    assertThat(ColdStart.acquiresMax(10_000, 10)).isEqualTo(256);
    assertThat(ColdStart.acquiresMax(100, 100)).isEqualTo(256);
  }

  @Test
  void latecomerWaitsOnlyWhileManyPartitionsAreBeingTaken() {
    ColdStart start = new ColdStart(10_000);

    assertThat(
            IntStream.of(100, 3_000, 3_000, 4_000)
                .mapToLong(held -> start.nextWait(100, held).toSeconds()))
        .containsExactly(2L, 2L, 0L, 0L);
    assertThat(new ColdStart(10_000).nextWait(100, 9_900)).isZero();
  }
}
