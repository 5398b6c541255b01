package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.servers.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group distinguishes a failing worker, a failing partition and an outage of all workers. */
final class FailingTasksTest {

  private static final Duration SOON = Duration.ofSeconds(3);

  @AutoClose private final Group group = new Group();
  @AutoClose private final Warnings warnings = Warnings.about("orders");
  private final Partitions a = group.join("a", 12);
  private final Partitions b = group.join("b", 12);
  private final Partitions c = group.join("c", 12);

  private List<Integer> loads() {
    return Stream.of(a, b, c).map(it -> it.owned().size()).toList();
  }

  private static boolean isOnC(Group.Run run) {
    return run.node().equals("c");
  }

  @Test
  void failingWorkerLosesItsShareRetriesRarelyAndRegainsItAfterRecovery() {
    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.runs.clear();
    group.advance(25);
    assertThat(loads()).containsExactly(6, 6, 0);
    assertThat(c.statistics().backingOff()).isTrue();
    assertThat(group.runs).filteredOn(run -> !isOnC(run)).hasSize(4);
    assertThat(warnings.messages()).anyMatch(it -> it.contains("leaving its partitions"));

    group.runs.clear();
    group.advance(600);
    assertThat(group.runs).filteredOn(FailingTasksTest::isOnC).hasSize(4);
    assertThat(group.runs).hasSize(8);

    group.heal();
    group.advance(270);
    assertThat(loads()).containsExactly(4, 4, 4);
    assertThat(c.statistics().backingOff()).isFalse();
    assertThat(c.statistics().failing()).isEmpty();
    assertThat(group.leases("")).hasSize(12 + 3);
  }

  @Test
  void leasesOfAWorkerThatBacksOffKeepTheirStoredFormat() {
    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.advance(25);

    String id = group.leases("orders/workers/c").getFirst().owner();
    assertThat(group.leases(""))
        .filteredOn(it -> it.owner().equals(id))
        .map(it -> it.name() + "|" + it.value())
        .containsExactly("orders/failing/" + id + "|", "orders/workers/" + id + "|1 12 0 0 c:8080");
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 3", "0, 15", "11, 3", "6, 15"})
  void partitionThatFailsEverywhereBacksOffAndDisturbsNoOther(int bad, int seconds) {
    group.failAfter(Duration.ofSeconds(seconds), run -> run.context().partition() == bad);
    group.runs.clear();
    group.advance(900);

    assertThat(group.runs).allMatch(run -> run.context().partition() == bad).hasSizeLessThan(55);
    assertThat(group.runs).map(Group.Run::node).contains("a", "b", "c");
    assertThat(Stream.of(a, b, c).flatMap(it -> it.statistics().failing().stream()))
        .containsOnly(bad);

    group.heal();
    group.advance(400);
    assertThat(loads()).containsExactly(4, 4, 4);
    assertThat(List.of(a, b, c)).allMatch(it -> it.statistics().failing().isEmpty());
  }

  @Test
  void partitionThatFailsOnOneWorkerMovesToAnother() {
    int bad = c.owned().getFirst();
    group.failAfter(SOON, run -> isOnC(run) && run.context().partition() == bad);
    group.advance(25);
    assertThat(c.statistics().failing()).containsExactly(bad);
    group.advance(15);

    assertThat(group.last(bad)).matches(run -> !isOnC(run) && run.context().checkAlive());
    assertThat(c.owned()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 15})
  void workersKeepTheirSharesWhenAllTasksFailAndRecoverWithinTheRetryInterval(int seconds) {
    group.failAfter(Duration.ofSeconds(seconds), _ -> true);
    group.advance(150);
    assertThat(c.statistics().failing()).isNotEmpty();
    assertThat(warnings.messages()).noneMatch(it -> it.contains("leaving its partitions"));

    group.heal();
    group.advance(seconds + 7);
    assertThat(loads()).containsExactly(4, 4, 4);
  }

  @Test
  void onlyTheFailingWorkerBacksOffWhenOtherWorkersTasksReturnNormally() {
    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.onStart =
        group.onStart.andThen(
            run -> group.time.schedule(SOON.plusSeconds(1), () -> run.ended().complete(null)));
    group.runs.forEach(group.onStart);

    group.advance(40);

    assertThat(Stream.of(a, b, c).map(it -> it.statistics().backingOff()))
        .containsExactly(false, false, true);
  }

  @Test
  void backOffEndsWhenTheOtherWorkersFail() {
    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.advance(300);

    group.failAfter(SOON, run -> !isOnC(run));
    group.advance(45);

    assertThat(loads()).containsExactly(0, 0, 12);
  }

  @Test
  void backOffEndsWhenTheOtherWorkersLeave() {
    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.advance(300);
    group.heal();

    group.leave(a);
    group.leave(b);
    group.advance(2);

    assertThat(c.owned()).hasSize(12);
  }

  @Test
  void workerRecoversAlthoughOnePartitionKeepsFailing() {
    group.failAfter(SOON, run -> isOnC(run) || run.context().partition() == 0);
    group.advance(100);

    group.failAfter(SOON, run -> run.context().partition() == 0);
    group.advance(400);

    assertThat(c.statistics().backingOff()).isFalse();
    assertThat(c.owned()).hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void failingWorkersPartitionsMoveToOthersUpToTheirCap() {
    group.leave(a);
    group.leave(b);
    Partitions capped = group.join("d", 12, it -> it.maxPerWorker(9));

    group.failAfter(SOON, FailingTasksTest::isOnC);
    group.advance(45);

    assertThat(capped.owned()).hasSize(9);
  }

  @Test
  void tasksThatReturnStayOnTheirWorkerEvenWithALongRetryInterval() {
    List.of(a, b, c).forEach(group::leave);
    Partitions d = group.join("d", 2, it -> it.retryInterval(Duration.ofMinutes(1)));
    group.join("e", 2, it -> it.retryInterval(Duration.ofMinutes(1)));
    group.onStart = run -> run.ended().complete(null);
    List.copyOf(group.runs).forEach(group.onStart);
    group.runs.clear();

    group.advance(600);

    assertThat(group.runsOf(0)).hasSizeBetween(8, 12).allMatch(run -> run.node().equals("d"));
    assertThat(d.statistics().unowned()).isEmpty();
    assertThat(warnings.messages()).isEmpty();
  }
}
