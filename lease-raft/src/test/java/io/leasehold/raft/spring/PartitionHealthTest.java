package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.Ranges;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.PartitionContext;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.PartitionMeters;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** The health, endpoint fields and gauges of the worker "a", beside other workers. */
final class PartitionHealthTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
  private final WorkerReport workers = new WorkerReport(beans);
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();

  @AfterEach
  void close() {
    blocked.complete(null);
    cluster.close();
  }

  private Partitions.Builder builder(String owner) {
    return Partitions.builder(cluster.node(owner), LeaseSettings.of("mail", owner, TTL), 4)
        .timer(time)
        .random(new SplittableRandom(owner.hashCode()));
  }

  private Partitions observe(Partitions worker) {
    beans.registerSingleton("mail", worker);
    var _ = PartitionMeters.register(worker, registry);
    return worker;
  }

  private static CompletableFuture<Void> untilCancelled(PartitionContext context) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    context.onCancel(() -> ended.complete(null));
    return ended;
  }

  private Partitions join(String owner) {
    return builder(owner).startAsync(PartitionHealthTest::untilCancelled);
  }

  private double gauge(String name) {
    return registry.get("leasehold.partitions." + name).gauge().value();
  }

  private String warning() {
    HealthReport report = new HealthReport("UP", Map.of()).withTasksOf(beans);
    assertThat(report.status()).isEqualTo("UP");
    return report.details().getOrDefault("warning", "").toString();
  }

  private void assertNoProblemFor(Duration duration) {
    for (long millis = 0; millis < duration.toMillis(); millis += 50) {
      assertThat(warning()).isEmpty();
      assertThat(List.of("unowned", "failing", "stuck", "backing.off"))
          .map(this::gauge)
          .containsOnly(0.0);
      time.advance(Duration.ofMillis(50));
    }
  }

  @Test
  void normalWorkerLifecycleAndRebalancingCauseNoWarning() {
    Partitions worker = observe(builder("a").buildAsync(PartitionHealthTest::untilCancelled));
    assertNoProblemFor(TTL.multipliedBy(2));
    assertThat(gauge("unassigned")).isZero();
    worker.start();
    assertNoProblemFor(TTL.multipliedBy(2));
    Partitions other = join("b");
    assertNoProblemFor(TTL.multipliedBy(2));
    var unusedOther = other.shutdown();
    assertNoProblemFor(TTL.multipliedBy(2));
    var _ = worker.stop();
    assertNoProblemFor(TTL.multipliedBy(2));
    worker.start();
    assertNoProblemFor(TTL.multipliedBy(2));
    assertThat(gauge("owned")).isEqualTo(4);
  }

  @Test
  void partitionsAreUnownedAfterATtlUntilTheWorkerStops() {
    Partitions worker =
        observe(builder("a").maxPerWorker(1).startAsync(PartitionHealthTest::untilCancelled));
    assertNoProblemFor(TTL);
    time.advance(TTL);

    assertThat(warning())
        .startsWith("group \"mail\": unowned partitions: " + Ranges.of(worker.unassigned()));
    assertThat(new HealthReport("UP", Map.of("warning", "slow disk")).withTasksOf(beans).details())
        .containsEntry("warning", "slow disk; " + warning());
    assertThat(gauge("unowned")).isEqualTo(3);
    assertThat(workers.describe().getFirst())
        .containsEntry("unowned", worker.unassigned())
        .containsEntry("owned", worker.owned());

    var _ = worker.shutdown();
    assertNoProblemFor(TTL);
    assertThat(List.of(gauge("unassigned"), gauge("workers"))).containsOnly(0.0);
  }

  @Test
  void failingPartitionIsNamedUntilItRecovers() {
    observe(
        builder("a")
            .startAsync(context ->
                context.partition() == 2 && !blocked.isDone()
                    ? CompletableFuture.failedFuture(new IOException("planned"))
                    : untilCancelled(context)));
    time.advance(Duration.ofSeconds(40));

    assertThat(warning()).contains("failing partitions: 2 (");
    assertThat(gauge("failing")).isOne();
    assertThat(workers.describe().getFirst()).containsEntry("failing", List.of(2));

    blocked.complete(null);
    time.advance(Duration.ofMinutes(10));
    assertNoProblemFor(TTL);
  }

  @Test
  void brokenWorkerKeepsWarningAfterItsPartitionsHaveMoved() {
    join("b");
    observe(
        builder("a")
            .startAsync(context -> {
              CompletableFuture<Void> ended = untilCancelled(context);
              var _ =
                  time.schedule(
                      Duration.ofSeconds(3),
                      () -> ended.completeExceptionally(new IOException("planned")));
              return ended;
            }));
    time.advance(Duration.ofSeconds(40));

    assertThat(warning()).contains("lowered its share");
    for (int second = 0; second < 1_800; second++) {
      assertThat(gauge("backing.off") + gauge("failing")).as("second %s", second).isPositive();
      time.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void stuckTaskIsNamedAfterATtlEvenIfItsWorkerHasStopped() {
    Partitions worker =
        observe(
            builder("a")
                .shutdownGrace(Duration.ZERO)
                .startAsync(
                    context -> context.partition() == 3 ? blocked : untilCancelled(context)));
    time.advance(TTL);
    var _ = worker.shutdown();
    assertNoProblemFor(TTL);
    time.advance(Duration.ofSeconds(1));

    assertThat(warning()).contains("stuck partitions: 3 (");
    assertThat(gauge("stuck")).isOne();
    assertThat(workers.describe().getFirst())
        .containsEntry("stuck", List.of(3))
        .containsEntry("started", false);

    blocked.complete(null);
    assertNoProblemFor(TTL);
  }
}
