package io.leasehold.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PartitionsRestartTest {

  @AutoClose private final Group group = new Group();

  @Test
  void builtWorkerJoinsOnlyWhenStartedAndIgnoresLaterBuilderChanges() {
    Partitions.Builder builder =
        Partitions.builder(group.cluster.node("a"), Group.settings("a"), 2).timer(group.time);
    Partitions worker = builder.buildAsync(_ -> CompletableFuture.completedFuture(null));
    builder.maxPerWorker(0);
    group.settle();
    assertThat(group.leases("orders/")).isEmpty();
    assertThat(worker.owned()).isEmpty();
    assertThat(worker.unassigned()).containsExactly(0, 1);

    worker.start();
    group.settle();

    assertThat(worker.statistics().taskStarts()).isEqualTo(2);
  }

  @Test
  void statisticsStayLiveAndCountersContinueAcrossARestart() {
    Partitions worker = group.join("a", 2);
    PartitionStatistics statistics = worker.statistics();
    group.last(0).ended().completeExceptionally(new IllegalStateException("test"));

    assertThat(worker.isStarted()).isTrue();
    assertThat(worker.stop()).isCompleted();
    assertThat(worker.isStarted()).isFalse();
    assertThat(group.leases("orders/")).isEmpty();
    worker.start();
    group.settle();

    assertThat(worker.owned()).containsExactly(0, 1);
    assertThat(statistics.taskStarts()).isEqualTo(4);
    assertThat(statistics.taskFailures()).isEqualTo(1);
  }

  @Test
  void restartWaitsForAStuckTaskWhileOthersTakeTheRest() {
    Partitions worker = group.join("a", 4);
    group.stuck = partition -> partition == 0;
    var stopped = worker.stop();
    worker.start();
    Partitions other = group.join("b", 4);
    assertThat(stopped).isNotDone();
    assertThat(worker.statistics().stopping()).isEqualTo(1);
    assertThat(other.owned()).containsExactly(1, 2, 3);

    group.stuck = _ -> false;
    group.last(0).ended().complete(null);
    group.time.advance(Group.TTL);

    assertThat(worker.owned()).hasSize(2);
    assertThat(other.owned()).hasSize(2);
  }

  @Test
  void everyStatisticIsForwardedInsteadOfUsingItsDefault() {
    assertThat(WorkerRuns.class.getMethods()).noneMatch(method -> method.isDefault());
  }
}
