package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.testing.DroppedCallbacks;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The start of a group that is just large enough for a {@link Founding}. */
final class FoundingTest {

  private static final int COUNT = 2_000;
  private static final int WORKERS = 100;

  @AutoClose private final Group group = new Group();
  private final Map<String, Partitions> workers = new LinkedHashMap<>();
  private int events;

  private void launch(String node) {
    LeaseProvider counted =
        DroppedCallbacks.of(
            group.cluster.node(node),
            method -> {
              events += method.equals("watchPrefix") ? 1 : 0;
              return false;
            });
    workers.put(node, group.launch(node, Partitions.builder(counted, Group.settings(node), COUNT)));
  }

  private void launchUntilFirstTask(int size) {
    IntStream.range(0, size).forEach(it -> launch("n" + it));
    for (int i = 0; i < 1_000 && group.runs.isEmpty(); i++) {
      advanceMillis(1);
    }
    assertThat(group.runs).isNotEmpty();
  }

  private void advanceMillis(int millis) {
    group.time.advance(Duration.ofMillis(millis));
  }

  private void leave(String node) {
    var _ = workers.remove(node).shutdown();
  }

  private void assertBalanced() {
    var loads = workers.values().stream().mapToInt(it -> it.owned().size()).summaryStatistics();
    assertThat(loads.getSum()).isEqualTo(COUNT);
    assertThat(loads.getMax() - loads.getMin()).isLessThanOrEqualTo(1);
  }

  private void assertAllKnowTheOwners() {
    for (Group.Run run : group.runs) {
      if (!run.ended().isDone()) {
        var owner =
            Optional.of(
                new PartitionOwner(run.node(), run.node() + ":8080", run.context().fencingToken()));
        assertThat(workers.values())
            .allMatch(it -> it.ownerOf(run.context().partition()).equals(owner));
      }
    }
  }

  @Test
  void tasksStartWithoutPartitionEventsAndEachWorkerReadsTheOwnersOnceAtStaggeredTimes() {
    launchUntilFirstTask(WORKERS);
    advanceMillis(100);
    assertBalanced();
    assertThat(workers.values()).allMatch(it -> it.ownerOf(it.owned().getFirst()).isPresent());
    assertThat(events).isLessThan(3 * WORKERS * WORKERS);

    for (int readers : List.of(WORKERS / 2, WORKERS / 2, 0)) {
      events = 0;
      group.advance(1);
      assertThat(events).isEqualTo(readers * (COUNT + WORKERS));
    }
    assertAllKnowTheOwners();
    assertThat(group.runs).hasSize(COUNT);
  }

  @Test
  void workerWhoseShareStartsSlowlyWaitsAsLongAgainBeforeItReadsTheOwners() {
    launchUntilFirstTask(WORKERS);
    group.cluster.pause("n0");
    group.advance(4);
    group.cluster.resume("n0");
    advanceMillis(100);
    assertBalanced();

    group.advance(4);
    assertThat(workers.get("n0").ownerOf(workers.get("n1").owned().getFirst())).isEmpty();
    group.advance(2);
    assertAllKnowTheOwners();
  }

  @Test
  void leaveAndJoinDuringTheGroupsStartMoveTheFewestPartitionsWithoutDelay() {
    launchUntilFirstTask(WORKERS);
    advanceMillis(50);

    leave("n0");
    advanceMillis(50);
    assertBalanced();
    launch("late");
    group.settle();
    assertBalanced();

    group.advance(4);
    assertAllKnowTheOwners();
    assertThat(group.runs).hasSize(COUNT + 2 * COUNT / WORKERS);
  }

  @Test
  void handOversToManyLatecomersArePaced() {
    launchUntilFirstTask(30);
    group.advance(1);
    IntStream.range(0, 20).forEach(it -> launch("late" + it));
    advanceMillis(500);
    assertThat(group.runs.size() - COUNT).isPositive().isLessThanOrEqualTo(500);

    group.advance(5);
    assertBalanced();
    assertThat(group.runs).hasSize(COUNT + COUNT * 20 / 50);
  }

  @Test
  void initialWorkerWhoseTasksFailGivesUpItsShare() {
    group.failAfter(Duration.ofMillis(10), run -> run.node().equals("n7"));
    launchUntilFirstTask(30);
    group.advance(25);

    assertThat(workers.remove("n7").statistics().backingOff()).isTrue();
    assertBalanced();
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("founding.seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void groupSettlesAfterChangesDuringItsStart(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    launchUntilFirstTask(30);
    for (int step = 0; step < 6; step++) {
      String node = List.copyOf(workers.keySet()).get(random.nextInt(workers.size()));
      switch (random.nextInt(4)) {
        case 0 -> launch("late" + step);
        case 1 -> leave(node);
        case 2 -> {
          workers.remove(node);
          group.crash(node);
        }
        default -> group.leases("orders/workers/" + node + "#").forEach(group::revoke);
      }
      advanceMillis(random.nextInt(40));
    }
    group.advance(15);

    assertBalanced();
    assertAllKnowTheOwners();
    assertThat(workers.values()).allMatch(it -> it.statistics().unowned().isEmpty());
  }
}
