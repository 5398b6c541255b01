package io.leasehold.raft.spring;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.group.JobGroup;
import io.leasehold.group.Schedule;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The lifecycle, meters, health and endpoint rows of a job group. */
final class JobGroupBeanTest {

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider leases = cluster.node("a");
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final List<String> keys =
      new ArrayList<>(IntStream.range(0, 300).mapToObj(it -> "t" + it).toList());
  private final Set<String> broken = new HashSet<>();
  private final List<String> events = new ArrayList<>();
  private boolean sourceFails;
  private final JobGroup group =
      JobGroup.builder(
              leases, LeaseSettings.of("report", "a", ofSeconds(10)), this::read, key -> key)
          .schedule(_ -> Schedule.every(ofMinutes(1)))
          .partitions(1)
          .buildAsync(this::tick);

  private List<String> read() throws IOException {
    if (sourceFails) {
      throw new IOException("password=secret");
    }
    return keys;
  }

  private CompletionStage<?> tick(String key, SingletonContext run) {
    if (key.equals("slow")) {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      run.onCancel(() -> ended.complete(events.add("stop tick")));
      return ended;
    }
    return broken.contains(key) ? failedStage(new IOException("planned")) : completedStage(null);
  }

  private void start(boolean asBean) {
    context.register(
        LeaseholdLifecycleAutoConfiguration.class, LeaseholdWorkMetersAutoConfiguration.class);
    context.registerBean(
        "leases", LeaseProvider.class, () -> leases, it -> it.setDestroyMethodName(""));
    context.registerBean(MeterRegistry.class, () -> registry);
    if (asBean) {
      context.registerBean(JobGroup.class, () -> group);
    }
    context.registerBean("pool", DisposableBean.class, () -> () -> events.add("close pool"));
    context.refresh();
    if (!asBean) {
      group.start();
    }
    time.advance(ofSeconds(1));
  }

  @AfterEach
  void close() {
    context.close();
    cluster.close();
  }

  private double gauge(String name) {
    return registry.get("leasehold.group." + name).tag("group", "report").gauge().value();
  }

  private List<String> keysWithASeries() {
    return registry.find("leasehold.group.key.failing").gauges().stream()
        .map(it -> String.valueOf(it.getId().getTag("key")))
        .toList();
  }

  private String warning() {
    var report = new HealthReport("UP", Map.of()).withTasksOf(context.getBeanFactory());
    return report.details().getOrDefault("warning", "").toString();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void groupRestartsWithTheContextAndStopsBeforeOtherBeans(boolean asBean) {
    keys.add("slow");
    start(asBean);
    context.pause();
    assertThat(group.statistics().jobs()).isEmpty();
    context.restart();
    time.advance(ofMinutes(1));
    assertThat(gauge("jobs")).isEqualTo(301);
    assertThat(new WorkerReport(context.getBeanFactory()).describe()).hasSize(1);
    assertThat(new SingletonReport(context.getBeanFactory()).describe()).isEmpty();

    context.close();

    assertThat(events).containsExactly("stop tick", "close pool");
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void eachFailingKeyHasASeriesAndIsNamedInHealthUpToALimit() {
    start(true);
    broken.add("t250");
    time.advance(ofSeconds(70));
    assertThat(keysWithASeries()).containsExactly("t250");

    broken.add("t299");
    time.advance(ofMinutes(1));
    assertThat(keysWithASeries()).containsExactlyInAnyOrder("t250", "t299");
    assertThat(warning()).startsWith("job group \"report\": failing keys: \"t250\", \"t299\" (");

    broken.addAll(keys.subList(0, 148));
    time.advance(ofMinutes(1));
    assertThat(keysWithASeries()).hasSize(100);
    assertThat(gauge("failing")).isEqualTo(150);
    assertThat(warning()).contains("and 140 more");

    broken.clear();
    time.advance(ofMinutes(1));
    assertThat(keysWithASeries()).isEmpty();
    assertThat(warning()).isEmpty();
  }

  @Test
  void failingOrEmptySourceShowsInHealth() {
    start(true);
    sourceFails = true;
    time.advance(ofSeconds(10));
    assertThat(warning()).contains("cannot read its source").doesNotContain("secret");
    assertThat(List.of(gauge("source.failing"), gauge("keys"))).containsExactly(1.0, 300.0);

    sourceFails = false;
    keys.clear();
    time.advance(ofSeconds(10));
    assertThat(warning()).endsWith("has become empty, so no tick starts");
  }

  @Test
  void pausedKeyShowsAsPausedAndNotAsFailing() {
    broken.add("t7");
    start(true);
    time.advance(ofSeconds(70));

    var _ = Jobs.of(leases, () -> Instant.EPOCH.plusNanos(time.nanos())).pause("report/t7", "ann");
    time.advance(ofMinutes(20));

    assertThat(List.of(gauge("paused"), gauge("paused.since"), gauge("failing")))
        .containsExactly(1.0, 71.0, 0.0);
    assertThat(new GroupReport(context.getBeanFactory()).describe().getFirst())
        .containsEntry("pausedKeys", List.of("t7"))
        .containsEntry("failingKeys", List.of());
  }
}
