package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.AsyncSingletonTask;
import io.leasehold.singleton.Singleton;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

/** The meters, health and endpoint fields of {@link Singleton} beans. */
final class SingletonMonitoringTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final AsyncSingletonTask THROWS =
      _ -> CompletableFuture.failedFuture(new IOException("planned"));

  private final VirtualTime time = new VirtualTime();
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider leases = cluster.node("a");
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LeaseholdWorkMetersAutoConfiguration.class));

  private Singleton start(String name, AsyncSingletonTask task) {
    return Singleton.builder(leases, LeaseSettings.of(name, "a", TTL)).timer(time).startAsync(task);
  }

  private static HealthReport health(ConfigurableApplicationContext context) {
    return new HealthReport("UP", Map.of()).withTasksOf(context.getBeanFactory());
  }

  @Test
  void bootFindsTheAutoConfiguration() {
    assertThat(ImportCandidates.load(AutoConfiguration.class, getClass().getClassLoader()))
        .contains(LeaseholdWorkMetersAutoConfiguration.class.getName());
  }

  @Test
  void eagerBeansHaveMetersUntilTheContextCloses() {
    runner
        .withBean(MeterRegistry.class, () -> registry)
        .withBean("poller", Singleton.class, () -> start("poller", THROWS))
        .withBean("lazy", Singleton.class, () -> start("lazy", THROWS), it -> it.setLazyInit(true))
        .run(_ -> {
          time.advance(TTL.multipliedBy(2));
          assertThat(registry.getMeters())
              .map(meter -> meter.getId().getTag("singleton"))
              .containsOnly("poller");
          assertThat(registry.get("leasehold.singleton.failing").gauge().value()).isOne();
        });
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void jobShowsItsTimesInTheMetersAndTheEndpoint() {
    CompletableFuture<Void> first = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    Singleton job =
        Singleton.builder(leases, LeaseSettings.of("report", "a", TTL))
            .timer(time)
            .every(Duration.ofMinutes(1))
            .startAsync(_ -> first.isDone() ? second : first);
    runner
        .withBean(MeterRegistry.class, () -> registry)
        .withBean("report", Singleton.class, () -> job)
        .run(context -> {
          time.advance(Duration.ofSeconds(7));
          assertThat(registry.get("leasehold.singleton.last.success").gauge().value()).isZero();
          first.complete(null);
          time.advance(Duration.ofMinutes(1));

          assertThat(List.of("last.success", "running.tick", "next.tick"))
              .map(name -> registry.get("leasehold.singleton." + name).gauge().value())
              .containsExactly(7.0, 60.0, 120.0);
          assertThat(
                  registry.get("leasehold.singleton.runs").functionTimer().mean(TimeUnit.SECONDS))
              .isEqualTo(7.0);
          assertThat(new SingletonReport(context.getBeanFactory()).describe().getFirst())
              .containsEntry("lastSuccess", "1970-01-01T00:00:07Z")
              .containsEntry("runningTick", "1970-01-01T00:01:00Z")
              .containsEntry("nextTick", "1970-01-01T00:02:00Z");
          second.complete(null);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void endpointOfAnInstanceThatNeverHeldAJobShowsItsRecordButItsHealthIsQuiet(int jobs) {
    try (InMemoryCluster store = InMemoryCluster.inRealTime()) {
      AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
      Function<String, List<Singleton>> start =
          node ->
              IntStream.range(0, jobs)
                  .mapToObj(it ->
                      Singleton.builder(
                              store.node(node),
                              LeaseSettings.of("report-" + it, node, Duration.ofMinutes(5)))
                          .every(Duration.ofDays(1))
                          .clock(now::get)
                          .startAsync(run ->
                              run.tickTime().equals(Instant.EPOCH)
                                  ? CompletableFuture.completedFuture(null)
                                  : THROWS.start(run)))
                  .toList();
      List<Singleton> first = start.apply("first");
      await().until(() -> first.stream().allMatch(it -> it.statistics().lastSuccess().isPresent()));
      first.forEach(Singleton::close);
      now.set(Instant.EPOCH.plus(Duration.ofDays(1)));
      List<Singleton> second = start.apply("second");
      await().until(() -> second.stream().allMatch(it -> it.statistics().taskFailures() == 1));
      second.forEach(Singleton::close);
      List<Singleton> holders = start.apply("holder");
      await().until(() -> holders.stream().allMatch(it -> it.statistics().failing()));
      var _ = start.apply("standby");

      runner
          .withBean(LeaseProvider.class, () -> store.node("standby"))
          .run(context -> {
            assertThat(new SingletonReport(context.getBeanFactory()).describe())
                .hasSize(jobs)
                .allSatisfy(row ->
                    assertThat(row)
                        .containsEntry("lastSuccess", "1970-01-01T00:00:00Z")
                        .containsEntry("failing", true));
            assertThat(health(context).details()).isEmpty();
          });
    }
  }

  @Test
  void failingTaskIsAWarningEvenWithoutARegistry() {
    runner
        .withBean(Singleton.class, () -> start("poller", THROWS))
        .run(context -> {
          assertThat(health(context).details()).isEmpty();
          time.advance(TTL.multipliedBy(2));

          assertThat(health(context).status()).isEqualTo("UP");
          assertThat(health(context).details().get("warning"))
              .asString()
              .startsWith("singleton \"poller\": failing task (");
          assertThat(new SingletonReport(context.getBeanFactory()).describe().getFirst())
              .containsEntry("name", "poller")
              .containsEntry("started", true)
              .containsEntry("failing", true)
              .containsEntry("stuck", false);
        });
  }

  @Test
  void stuckTaskIsAWarningUntilItStops() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    runner
        .withBean(Singleton.class, () -> start("poller", _ -> blocked))
        .run(context -> {
          time.advance(TTL);
          var _ = context.getBean(Singleton.class).stop();
          time.advance(RunningWork.DEFAULT_GRACE.plus(TTL).plusSeconds(1));

          assertThat(health(context).details().get("warning"))
              .asString()
              .startsWith("singleton \"poller\": stuck task (");
          assertThat(new SingletonReport(context.getBeanFactory()).describe().getFirst())
              .containsEntry("state", "STOPPING")
              .containsEntry("stuck", true);
          blocked.complete(null);
          assertThat(health(context).details()).isEmpty();
        });
  }
}
