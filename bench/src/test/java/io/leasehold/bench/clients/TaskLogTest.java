package io.leasehold.bench.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TaskLogTest {

  private final AtomicLong nanos = new AtomicLong();
  private final TaskLog log = new TaskLog(3, nanos::get);

  @Test
  void balanceNeedsEveryPartitionAndEvenLoads() {
    log.started(0, "a");
    log.started(1, "a");
    assertThat(log.isBalanced(List.of("a"))).isFalse();

    log.started(2, "b");
    assertThat(log.isBalanced(List.of("a", "b"))).isTrue();
    assertThat(log.isBalanced(List.of("a", "b", "c"))).isFalse();
    assertThat(log.isBalanced(List.of("a", "c"))).isFalse();
  }

  @Test
  void gapRunsFromATasksEndOrKillToTheNextStart() {
    log.started(0, "a");
    log.started(1, "a");
    log.started(2, "b");
    assertThat(log.takePeriod()).isEqualTo(new TaskLog.Period(3, List.of()));

    log.ended(0, "a");
    nanos.set(5);
    log.killed("a");
    nanos.set(7);
    log.started(0, "b");
    log.started(1, "b");

    assertThat(log.takePeriod()).isEqualTo(new TaskLog.Period(2, List.of(2L, 7L)));
    assertThat(log.load("b")).isEqualTo(3);
    assertThat(log.overlaps()).isZero();
  }

  @Test
  void startBeforeThePredecessorsEndIsAnOverlap() {
    log.started(0, "a");
    log.started(0, "b");
    log.ended(0, "a");

    assertThat(log.overlaps()).isOne();
    assertThat(log.load("a")).isZero();
    assertThat(log.load("b")).isOne();
  }

  @Test
  void percentileIsTheNearestRank() {
    List<Long> gaps = LongStream.rangeClosed(1, 150).mapToObj(it -> it * 1_000_000).toList();
    TaskLog.Period period = new TaskLog.Period(150, gaps);

    assertThat(period.gapMillis(50)).isEqualTo(75);
    assertThat(period.gapMillis(99)).isEqualTo(149);
    assertThat(period.gapMillis(100)).isEqualTo(150);
  }
}
