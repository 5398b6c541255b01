package io.leasehold.partition;

import static io.leasehold.partition.Assignment.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AssignmentTest {

  @SuppressWarnings("ArrayRecordComponent") // cases are never compared
  private record Case(int seed, int[] holders, int[] caps, SplittableRandom random) {}

  private static void forAll(Consumer<Case> property) {
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int count = random.nextInt(1, 60);
      int workers = random.nextInt(1, 9);
      int[] caps = random.ints(workers, 0, 2 * count).map(it -> Math.min(it, count)).toArray();
      property.accept(new Case(seed, random.ints(count, NOBODY, workers).toArray(), caps, random));
    }
  }

  private static int load(int[] plan, int rank) {
    return (int) Arrays.stream(plan).filter(it -> it == rank).count();
  }

  @Test
  void loadsDifferByAtMostOneUnlessCappedAndNoRoomIsWasted() {
    forAll(it -> {
      int[] plan = Assignment.plan(it.holders, it.caps);
      int most = IntStream.range(0, it.caps.length).map(rank -> load(plan, rank)).max().orElse(0);
      for (int rank = 0; rank < it.caps.length; rank++) {
        assertThat(load(plan, rank))
            .as("seed %s", it.seed)
            .isBetween(Math.min(it.caps[rank], most - 1), it.caps[rank]);
      }
      assertThat(load(plan, NOBODY))
          .as("seed %s", it.seed)
          .isEqualTo(Math.max(0, plan.length - Arrays.stream(it.caps).sum()));
    });
  }

  /** Because of this property, workers need not plan again when a planned move happens. */
  @Test
  void carryingOutMovesInAnyOrderDoesNotChangeThePlan() {
    forAll(it -> {
      int[] plan = Assignment.plan(it.holders, it.caps);
      for (int step = 0; step < 30; step++) {
        int partition = it.random.nextInt(plan.length);
        if (it.holders[partition] != plan[partition]) {
          it.holders[partition] = it.random.nextBoolean() ? NOBODY : plan[partition];
          assertThat(Assignment.plan(it.holders, it.caps)).as("seed %s", it.seed).isEqualTo(plan);
        }
      }
    });
  }

  @Test
  void joinMovesPartitionsOnlyToTheNewWorker() {
    forAll(it -> {
      int[] before = Assignment.plan(it.holders, it.caps);
      int[] caps = Arrays.copyOf(it.caps, it.caps.length + 1);
      caps[it.caps.length] = before.length;
      int[] after = Assignment.plan(before, caps);
      for (int partition = 0; partition < before.length; partition++) {
        assertThat(after[partition]).as("seed %s", it.seed).isIn(before[partition], it.caps.length);
      }
    });
  }

  @Test
  void leaveMovesOnlyTheLeavingWorkersPartitions() {
    forAll(it -> {
      int gone = it.random.nextInt(it.caps.length);
      int[] caps =
          IntStream.range(0, it.caps.length).filter(r -> r != gone).map(r -> it.caps[r]).toArray();
      int[] holders =
          Arrays.stream(Assignment.plan(it.holders, it.caps))
              .map(rank -> rank == gone ? NOBODY : rank > gone ? rank - 1 : rank)
              .toArray();
      int[] after = Assignment.plan(holders, caps);
      assertThat(IntStream.range(0, after.length).filter(p -> holders[p] != NOBODY))
          .as("seed %s", it.seed)
          .allMatch(p -> after[p] == holders[p]);
    });
  }
}
