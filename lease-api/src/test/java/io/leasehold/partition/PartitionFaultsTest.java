package io.leasehold.partition;

import static io.leasehold.partition.Group.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseStatus;
import io.leasehold.servers.Warnings;
import io.leasehold.singleton.TroubleshootingAdvice;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PartitionFaultsTest {

  @AutoClose private final Group group = new Group();
  @AutoClose private final Warnings warnings = Warnings.about("orders");

  @Test
  void taskThatNeverStopsDelaysOnlyItsOwnPartitionAndKeepsItsLease() {
    Partitions a = group.join("a", 6);
    group.stuck = partition -> partition == 4;
    Partitions b = group.join("b", 6);
    group.time.advance(TTL.multipliedBy(3));

    assertThat(b.owned()).containsExactly(3, 5);
    assertThat(a.statistics().stopping()).isEqualTo(1);
    assertThat(group.last(4).context().checkAlive()).isFalse();
    assertThat(group.last(4).context().isHeld()).isTrue();

    group.last(4).ended().complete(null);
    assertThat(b.owned()).containsExactly(3, 4, 5);
  }

  @Test
  void queuedWorkerWithdrawsWhenThePlanChanges() {
    group.join("a", 1);
    group.stuck = _ -> true;
    group.join("b", 1, builder -> builder.priority(1));
    Partitions c = group.join("c", 1, builder -> builder.priority(2));

    assertThat(group.leases("orders/partitions/")).map(LeaseStatus::waiters).containsExactly(1);
    group.last(0).ended().complete(null);
    assertThat(c.owned()).containsExactly(0);
    assertThat(group.runs).extracting(Group.Run::node).containsExactly("a", "c");
  }

  @Test
  void successorTakesOverIfTheHolderCrashesDuringAMove() {
    group.join("a", 2);
    group.stuck = _ -> true;
    Partitions b = group.join("b", 2);

    group.cluster.crash("a");
    group.time.advance(TTL.plusSeconds(1));

    assertThat(b.owned()).containsExactly(0, 1);
  }

  @Test
  void partitionReturnsIfItsSuccessorDiesDuringAMove() {
    Partitions a = group.join("a", 2);
    group.stuck = _ -> true;
    group.join("b", 2);

    group.cluster.crash("b");
    group.time.advance(TTL.plusSeconds(1));
    assertThat(group.runsOf(1)).as("the first task has not stopped").hasSize(1);
    group.last(1).ended().complete(null);
    group.settle();

    assertThat(a.owned()).containsExactly(0, 1);
  }

  @Test
  void pausedWorkerDropsItsStaleHoldingsAndJoinsAgain() {
    Partitions a = group.join("a", 4);
    Partitions b = group.join("b", 4);
    group.cluster.pause("a");
    group.time.advance(TTL.plusSeconds(1));
    assertThat(b.owned()).containsExactly(0, 1, 2, 3);
    group.runs.clear();

    group.cluster.resume("a");
    group.settle();

    assertThat(a.owned()).containsExactly(2, 3);
    assertThat(group.runs).hasSize(2);
    assertThat(warnings.onlyMessage()).contains("joining again");
  }

  @Test
  void workerThatMissedEventsCatchesUp() {
    Partitions a = group.join("a", 6);
    Partitions b = group.join("b", 6);
    group.cluster.disconnect("a");
    group.leave(b);
    Partitions c = group.join("c", 6);
    Partitions d = group.join("d", 6);

    group.cluster.reconnect("a");
    group.settle();

    assertThat(List.of(a, c, d)).allSatisfy(it -> assertThat(it.owned()).hasSize(2));
  }

  @Test
  void revokedPartitionRestartsWithAGreaterToken() {
    Partitions a = group.join("a", 2);
    long before = group.last(0).context().fencingToken();

    group.revoke(group.leases("orders/partitions/0").getFirst());

    assertThat(a.owned()).containsExactly(0, 1);
    assertThat(group.last(0).context().fencingToken()).isGreaterThan(before);
    assertThat(group.runsOf(1)).hasSize(1);
  }

  @Test
  void revokedWorkerRestartsAllItsTasks() {
    Partitions a = group.join("a", 2);

    group.revoke(group.leases("orders/workers/").getFirst());

    assertThat(a.owned()).containsExactly(0, 1);
    assertThat(group.runs).hasSize(4);
  }

  @Test
  void failedTasksRestartAfterTheRetryIntervalWithOneWarning() {
    Partitions a = group.join("a", 20);

    List.copyOf(group.runs).forEach(run -> run.ended().completeExceptionally(new IOException()));
    group.time.advance(Duration.ofMillis(3_900));
    assertThat(a.unassigned()).hasSize(20);
    group.time.advance(Duration.ofMillis(2_200));

    assertThat(a.owned()).hasSize(20);
    assertThat(a.statistics().taskFailures()).isEqualTo(20);
    assertThat(warnings.onlyMessage()).contains("partition 0 failed");
  }

  @Test
  void endedTaskReleasesItsPartitionEvenIfTheRetryIntervalIsEndless() {
    Partitions a = group.join("a", 1, it -> it.retryInterval(Duration.ofMillis(Long.MAX_VALUE)));

    group.last(0).ended().complete(null);
    group.time.advance(TTL);

    assertThat(group.leases("orders/partitions/")).isEmpty();
    assertThat(group.runs).hasSize(1);
    assertThat(a.shutdown()).isCompleted();
  }

  @Test
  void shutdownCompletesWhenTheLastTaskHasStoppedAndLeavesNoLease() {
    Partitions a = group.join("a", 3);
    group.stuck = partition -> partition == 1;

    CompletionStage<Void> closed = a.shutdown();
    assertThat(closed).isNotDone();
    assertThat(group.leases("")).map(LeaseStatus::name).containsExactly("orders/partitions/1");
    group.last(1).ended().complete(null);

    assertThat(closed).isCompleted();
    assertThat(group.leases("")).isEmpty();
  }

  @Test
  void closingTheProviderHandsOverWithoutAWarning() {
    Partitions a = group.join("a", 4);
    Partitions b = group.join("b", 4);

    group.cluster.node("a").close();
    group.settle();

    assertThat(a.shutdown()).isCompleted();
    assertThat(b.owned()).containsExactly(0, 1, 2, 3);
    assertThat(warnings.messages()).isEmpty();
  }

  @Test
  void stuckTaskIsReportedATtlAfterItsGrace() {
    Partitions a = group.join("a", 2);
    group.stuck = _ -> true;
    group.join("b", 2);
    group.advance(29);
    assertThat(a.statistics().stuck()).isEmpty();

    group.advance(1);
    assertThat(a.statistics().stuck()).containsExactly(1);
    assertThat(warnings.messages())
        .hasSize(2)
        .last()
        .asString()
        .contains("partition 1 is stuck: it was cancelled")
        .contains(TroubleshootingAdvice.forStuckTask());

    group.last(1).ended().complete(null);
    assertThat(a.statistics().stuck()).isEmpty();
  }

  @Test
  void cancelledTasksExceptionIsLoggedUnlessItIsTheInterrupt() {
    Partitions a = group.join("a", 2);
    group.stuck = _ -> true;
    group.leave(a);

    group.last(0).ended().completeExceptionally(new InterruptedException());
    group.last(1).ended().completeExceptionally(new IOException("checkpoint"));

    assertThat(warnings.onlyMessage()).contains("partition 1 failed while stopping");
    assertThat(a.statistics().taskFailures()).isZero();
  }
}
