package io.leasehold.raft.spring;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.partition.Partitions;
import io.leasehold.raft.SingletonMeters;
import io.leasehold.singleton.Jobs;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** The lifecycle, meters, health and endpoint rows of recipes that are not beans. */
final class RunTimeWorkTest {

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider leases = cluster.node("a");
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<String> events = new ArrayList<>();
  private final AnnotationConfigApplicationContext context = contextOf(leases);

  private AnnotationConfigApplicationContext contextOf(LeaseProvider provider) {
    AnnotationConfigApplicationContext made = new AnnotationConfigApplicationContext();
    made.register(
        LeaseholdLifecycleAutoConfiguration.class, LeaseholdWorkMetersAutoConfiguration.class);
    made.registerBean(
        "leases", LeaseProvider.class, () -> provider, it -> it.setDestroyMethodName(""));
    made.registerBean(MeterRegistry.class, () -> registry);
    made.registerBean("pool", DisposableBean.class, () -> () -> events.add("close pool"));
    return made;
  }

  @AfterEach
  void close() {
    context.close();
    cluster.close();
  }

  private Singleton.Builder singleton(String name) {
    return Singleton.builder(leases, LeaseSettings.of(name, "a", ofSeconds(10))).timer(time);
  }

  private Singleton start(String name) {
    Singleton started = singleton(name).startAsync(run -> task(name, run));
    time.runDue();
    return started;
  }

  private Singleton failingJob(String name) {
    return singleton(name)
        .every(ofMinutes(1))
        .startAsync(_ -> failedFuture(new IOException("planned")));
  }

  private CompletionStage<?> task(String name, SingletonContext run) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    events.add("start " + name);
    run.onCancel(() -> ended.complete(events.add("stop " + name)));
    return ended;
  }

  private Object warning() {
    return new HealthReport("UP", Map.of())
        .withTasksOf(context.getBeanFactory())
        .details()
        .get("warning");
  }

  private List<Map<String, Object>> rows() {
    return new SingletonReport(context.getBeanFactory()).describe();
  }

  private double failures(String name) {
    return registry
        .get("leasehold.singleton.failures")
        .tag("singleton", name)
        .functionCounter()
        .count();
  }

  @Test
  void recipesStopBeforeOtherBeansAlsoBehindADecorator() {
    context.refresh();
    LeaseProvider decorator =
        proxy(LeaseProvider.class, (_, method, values) -> method.invoke(leases, values));
    Partitions.builder(decorator, LeaseSettings.of("mail", "a", ofSeconds(10)), 1)
        .timer(time)
        .startAsync(run -> task("partition", run));
    time.advance(ofSeconds(5));
    start("task");
    assertThat(rows()).extracting(row -> row.get("name")).containsExactly("task");
    assertThat(new WorkerReport(context.getBeanFactory()).describe()).hasSize(1);
    assertThat(registry.get("leasehold.partitions.owned").tag("group", "mail").gauge().value())
        .isOne();

    context.close();

    assertThat(events).endsWith("stop partition", "stop task", "close pool");
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void restartResumesOnlyWhatSpringHasStopped() {
    context.refresh();
    start("kept");
    var _ = start("stopped before").stop();
    Singleton meanwhile = start("stopped meanwhile");
    context.pause();
    var _ = meanwhile.stop();
    events.clear();

    context.restart();
    time.runDue();

    assertThat(events).containsExactly("start kept");
  }

  @Test
  void recipeThatStartsDuringTheCloseRunsNoTaskButTheProviderServesAfterwards() {
    context.registerBean("request", DisposableBean.class, () -> () -> start("late"));
    context.refresh();

    context.close();
    start("next");

    assertThat(events).containsExactly("close pool", "start next");
  }

  @Test
  void childContextLeavesTheRecipesOfItsParentsProviderAlone() {
    context.refresh();
    start("task");
    try (var child = new AnnotationConfigApplicationContext()) {
      child.setParent(context);
      child.register(LeaseholdLifecycleAutoConfiguration.class);
      child.refresh();
    }

    assertThat(events).containsExactly("start task");
  }

  @Test
  void failingJobHasMetersAWarningAndARowUntilItIsClosed() {
    context.refresh();
    Singleton job = failingJob("tenant-1");
    time.advance(ofSeconds(150));

    assertThat(failures("tenant-1")).isEqualTo(3);
    assertThat(registry.get("leasehold.singleton.failing").gauge().value()).isOne();
    assertThat(warning()).asString().startsWith("singleton \"tenant-1\": failing task");
    assertThat(rows())
        .singleElement()
        .satisfies(row -> assertThat(row).containsEntry("failing", true));

    job.close();

    assertThat(registry.getMeters()).isEmpty();
    assertThat(warning()).isNull();
    assertThat(rows()).isEmpty();
  }

  @Test
  void thousandsOfJobsGiveFewSeriesAndAShortWarning() {
    context.refresh();
    List<Singleton> jobs =
        IntStream.range(0, 2_000).mapToObj(it -> failingJob("tenant-" + it)).toList();
    time.runDue();

    assertThat(registry.get("leasehold.singleton.failing").gauges()).hasSize(101);
    assertThat(
            registry
                .get("leasehold.singleton.failing")
                .tag("singleton", "(others)")
                .gauge()
                .value())
        .isEqualTo(1_900);
    assertThat(warning()).asString().hasSizeLessThan(1_000).contains("and 1990 more");
    assertThat(rows()).hasSize(2_000);

    jobs.getLast().close();
    assertThat(failures("(others)")).as("a counter never falls").isEqualTo(1_900);
  }

  @Test
  void sharedSeriesReportsItsWorstJobEvenIfAPlainSingletonCreatedIt() {
    context.refresh();
    IntStream.rangeClosed(0, 100).forEach(it -> start("task-" + it));
    IntStream.range(0, 102).forEach(it -> failingJob("tenant-" + it));
    time.advance(ofSeconds(150));

    assertThat(
            registry
                .get("leasehold.singleton.missed.ticks")
                .tag("singleton", "(others)")
                .gauge()
                .value())
        .isEqualTo(3);
  }

  @Test
  void failingJobsHaveTheirOwnSeriesAlsoAfterAHundredOtherNames() {
    context.refresh();
    IntStream.range(0, 150).forEach(it -> start("task-" + it).close());
    AtomicBoolean recovered = new AtomicBoolean();
    failingJob("tenant-1");
    time.advance(ofMinutes(2));
    singleton("tenant-2")
        .every(ofMinutes(1))
        .startAsync(_ -> recovered.get() ? completedFuture(null) : failedFuture(new IOException()));
    time.advance(ofMinutes(2));
    assertThat(failingSeries()).isEqualTo(Map.of("tenant-1", 1.0, "tenant-2", 1.0));

    recovered.set(true);
    time.advance(ofMinutes(12));
    assertThat(failingSeries()).isEqualTo(Map.of("tenant-1", 1.0, "(others)", 0.0));
  }

  private Map<String, Double> failingSeries() {
    return registry.get("leasehold.singleton.failing").gauges().stream()
        .collect(toMap(it -> String.valueOf(it.getId().getTag("singleton")), Gauge::value));
  }

  @Test
  void pausedJobShowsItsPauseAndItsOwedTickButNoMissedTicks() {
    context.refresh();
    failingJob("tenant-1");
    time.advance(ofSeconds(150));

    var _ = Jobs.of(leases, () -> Instant.EPOCH.plusNanos(time.nanos())).pause("tenant-1", "ann");
    time.advance(ofMinutes(20));

    assertThat(List.of("paused.since", "missed.ticks", "failing", "overdue", "running"))
        .map(name -> registry.get("leasehold.singleton." + name).gauge().value())
        .containsExactly(150.0, 0.0, 0.0, 0.0, 1.0);
    assertThat(rows().getFirst())
        .containsEntry("state", "RUNNING")
        .containsEntry("jobState", "PAUSED")
        .containsEntry("pausedBy", "ann")
        .containsEntry("nextTick", "1970-01-01T00:03:00Z");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void metersThatTheApplicationHasRegisteredStayItsOwn(boolean afterTheStart) {
    context.refresh();
    Singleton own = singleton("own").buildAsync(run -> task("own", run));
    if (afterTheStart) {
      own.start();
    }
    SingletonMeters meters = SingletonMeters.register(own, registry);
    own.start();
    time.runDue();
    var _ = own.stop();
    time.runDue();
    own.start();
    time.runDue();
    own.close();

    assertThat(registry.get("leasehold.singleton.starts").functionCounter().count()).isEqualTo(2);
    meters.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void registryThatRejectsAMeterDoesNotKeepTheTaskFromStarting() {
    context.refresh();
    registry
        .config()
        .onMeterAdded(_ -> {
          throw new IllegalArgumentException("planned");
        });

    start("task");

    assertThat(events).containsExactly("start task");
  }

  @Test
  void onlyTheLastContextOfASharedProviderStopsItsRecipes() {
    context.refresh();
    start("task");
    try (var other = contextOf(leases)) {
      other.refresh();
    }
    assertThat(events).containsExactly("start task", "close pool");

    context.close();

    assertThat(events).endsWith("stop task", "close pool");
  }

  @Test
  void lazyProviderIsFollowedFromItsCreation() {
    context.getBeanDefinition("leases").setLazyInit(true);
    context.refresh();
    context.getBean(LeaseProvider.class);

    failingJob("tenant-1");
    time.runDue();

    assertThat(failures("tenant-1")).isOne();
  }
}
