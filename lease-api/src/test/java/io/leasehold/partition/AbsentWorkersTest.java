package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.partition.Registration;
import io.leasehold.servers.Warnings;
import io.leasehold.testing.DroppedCallbacks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that are registered, but have crashed, take no share or miss callbacks. */
final class AbsentWorkersTest {

  @AutoClose private final Group group = new Group();
  @AutoClose private final Warnings warnings = Warnings.about("orders");
  private boolean dropping;

  private Partitions join(String node, String owner) {
    return group.join(
        node,
        Partitions.builder(
            group.cluster.node(node),
            LeaseSettings.of("orders", owner, Duration.ofSeconds(30)),
            24));
  }

  private void registerIdleWorker(int count) {
    var settings =
        Group.settings("idle")
            .withName("orders/workers/idle")
            .withValue(new Registration(count, count, 0, "").text());
    assertThat(group.cluster.node("idle").lease(settings).acquire()).isCompletedWithValue(true);
  }

  private Partitions joinLossy(String node, int count) {
    return group.join(
        node,
        Partitions.builder(
            DroppedCallbacks.of(group.cluster.node(node), _ -> dropping),
            Group.settings(node),
            count));
  }

  @ParameterizedTest
  @CsvSource({"a, b, c, 5", "same, same, same, 5", "a, b, c, 40"})
  void crashLoopingWorkerIdlesAtMostItsShareAndEventuallyGetsNoPartitions(
      String first, String second, String crasher, int downSeconds) {
    Partitions a = join("a", first);
    Partitions b = join("b", second);

    for (int elapsed = 0; elapsed < 300; elapsed += 1 + downSeconds) {
      join("c" + elapsed, crasher);
      group.settle();
      group.crash("c" + elapsed);
      for (int i = 0; i < downSeconds; i++) {
        group.advance(1);
        assertThat(a.owned().size() + b.owned().size())
            .as("after %s s", elapsed)
            .isGreaterThanOrEqualTo(elapsed < 75 ? 16 : 24);
      }
    }

    Partitions fixed = join("fixed", crasher);
    group.advance(65);
    assertThat(fixed.owned()).hasSize(8);
  }

  @Test
  void workerThatCrashLoopsUnderChangingOwnerNamesEndsUpWithNoPartitions() {
    Partitions a = join("a", "a");
    for (int i = 0; i < 30; i++) {
      join("c" + i, "c" + i);
      group.crash("c" + i);
      group.advance(5);
    }
    assertThat(a.owned()).hasSize(24);
  }

  @Test
  void liveWorkersWithTheSameOwnerBalanceWithoutDelayOrExtraMoves() {
    List<Partitions> workers = Stream.of("a", "b", "c", "d").map(it -> join(it, "same")).toList();

    assertThat(workers).allMatch(it -> it.owned().size() == 6);
    assertThat(group.runs).hasSize(24 + 12 + 8 + 6);
    assertThat(group.leases("")).hasSize(24 + 4);
  }

  @Test
  void noTaskStopsForAWorkerThatDoesNotQueue() {
    Partitions a = group.join("a", 4);
    registerIdleWorker(4);
    group.advance(100);

    assertThat(a.owned()).hasSize(4);
    assertThat(group.runs).hasSize(4);
  }

  @Test
  void partitionsThatStayFreeAreAdoptedEvenlyAfterATtl() {
    Partitions leaver = group.join("leaver", 12);
    registerIdleWorker(12);
    Partitions a = group.join("a", 12);
    Partitions b = group.join("b", 12);
    group.leave(leaver);
    group.advance(8);
    assertThat(a.unassigned()).hasSize(4);

    group.advance(4);
    assertThat(List.of(a, b)).allMatch(it -> it.owned().size() == 6);
    assertThat(warnings.messages()).anyMatch(it -> it.contains("check worker \"idle\""));
    group.runs.clear();
    group.advance(200);
    assertThat(group.runs).isEmpty();
  }

  @Test
  void workerAdoptsFreePartitionsUpToItsCapAndReportsTheRestAsUnowned() {
    registerIdleWorker(6);
    Partitions a = group.join("a", 6, it -> it.maxPerWorker(4));
    group.advance(5);
    assertThat(a.statistics().unowned()).isEmpty();
    group.advance(25);

    assertThat(a.owned()).hasSize(4);
    assertThat(a.statistics().unowned()).hasSize(2).isEqualTo(a.unassigned());
  }

  @Test
  void workerKeepsRetryingFailedTasksIfItsOnlyPeerNeverAcquiresPartitions() {
    Partitions a = group.join("a", 4);
    registerIdleWorker(4);
    group.failAfter(Duration.ZERO, _ -> true);
    group.advance(600);

    group.heal();
    group.advance(45);

    assertThat(a.owned()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 300})
  void workerThatMissedAPeersDepartureStillTakesOverItsPartitions(int count) {
    Partitions a = joinLossy("a", count);
    Partitions b = group.join("b", count);
    group.advance(60);
    assertThat(warnings.messages()).isEmpty();

    dropping = true;
    group.leave(b);
    dropping = false;
    group.advance(30);

    assertThat(a.owned()).hasSize(count);
    assertThat(a.statistics().workers()).isEqualTo(1);
  }

  @Test
  void shutdownCompletesEvenIfAllCallbacksAreDropped() {
    Partitions a = joinLossy("a", 2);
    dropping = true;

    CompletionStage<Void> closed = a.shutdown();
    group.advance(30);

    assertThat(closed).isCompleted();
    assertThat(group.leases("")).isEmpty();
  }
}
