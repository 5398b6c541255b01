package io.leasehold.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.raft.RaftLeases;
import io.leasehold.raft.internal.member.MemberInternals;
import io.leasehold.spring.FencedLock;
import io.leasehold.spring.LeaseLockRegistry;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.StoreLock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * A Spring Boot application as a one-member cluster, on loopback and on disk. Runs in isolation
 * because it inspects all threads of the JVM.
 */
@Isolated
final class SpringNodeIT {

  private static final MeterRegistry METERS = new SimpleMeterRegistry();

  @TempDir Path directory;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {

    @Bean
    MeterRegistry meters() {
      return METERS;
    }

    @Bean
    Worker worker(RaftLeases leases) {
      return new Worker(leases);
    }
  }

  /** A bean that releases its lease when it is destroyed. */
  static final class Worker implements DisposableBean {

    static final AtomicReference<Boolean> heldToTheEnd = new AtomicReference<>();

    private final Lease lease;

    Worker(RaftLeases leases) {
      this.lease = leases.lease(LeaseSettings.of("work", "a", Duration.ofSeconds(10)));
    }

    @Override
    public void destroy() {
      heldToTheEnd.set(lease.checkAlive());
      lease.release().toCompletableFuture().join();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class PlainApplication {}

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class LazyApplication {
    @Bean
    @Lazy
    RaftLeases member() {
      throw new AssertionError("the lazy member was started");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "leasehold.enabled=true, true",
    "defaults.enabled=false, true",
    "leasehold.enabled=false, false",
    "leasehold.liveness=false, false"
  })
  void livenessCheckIsOnUnlessItOrTheLeaseholdIndicatorIsDisabled(String property, boolean on) {
    try (ConfigurableApplicationContext application =
        run(PlainApplication.class, "management.health." + property)) {
      assertThat(application.containsBean("leaseholdLiveness")).isEqualTo(on);
    }
  }

  @Test
  void livenessCheckDoesNotStartALazyMember() {
    try (ConfigurableApplicationContext application =
        new SpringApplicationBuilder(LazyApplication.class)
            .web(WebApplicationType.NONE)
            .properties(
                "spring.main.lazy-initialization=true",
                "management.health.leasehold.enabled=false",
                "management.health.leasehold.liveness=true")
            .run()) {
      assertThat(application.containsBean("leaseholdLiveness")).isTrue();
      assertThat(application.getBeanFactory().containsSingleton("member")).isFalse();
    }
  }

  private ConfigurableApplicationContext run(Class<?> application, String... properties) {
    return new SpringApplicationBuilder(application)
        .properties(properties)
        .properties(
            "leasehold.cluster=spring",
            "leasehold.id=n1",
            "leasehold.members=" + FreeMembers.named("n1").text(),
            "leasehold.dir=" + directory.resolve("n1"),
            "leasehold.meters-by-lease=true",
            "spring.main.banner-mode=off")
        .run();
  }

  @Test
  void applicationBecomesHealthyAcquiresLocksAndLeaksNoThread() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();

    try (ConfigurableApplicationContext application = run(Application.class)) {
      HealthIndicator health =
          application.getBean("leaseholdHealthIndicator", HealthIndicator.class);
      await("the node is healthy").until(() -> isUp(health));
      FencedLock lock = application.getBean(LeaseLockRegistry.class).obtain("printer");
      assertThat(lock.tryLock()).isTrue();
      assertThat(lock.fencingToken()).isPresent();
      lock.unlock();
      assertThat(application.getBean(Worker.class).lease.acquire().toCompletableFuture().join())
          .isTrue();
      for (String name : List.of("locks/printer", "work")) {
        await(name + " is measured").untilAsserted(() -> assertThat(acquired(name)).isEqualTo(1));
      }
    }

    assertThat(METERS.getMeters()).isEmpty();
    assertThat(Worker.heldToTheEnd)
        .as("the provider outlives the beans that use it")
        .hasValue(true);
    await("all threads of the node have ended")
        .untilAsserted(() -> assertThat(nodeThreadsExcept(before)).isEmpty());
  }

  @Test
  void livenessBreaksWhenTheMemberNeedsARestart() {
    try (ConfigurableApplicationContext application = run(PlainApplication.class)) {
      ApplicationAvailability availability = application.getBean(ApplicationAvailability.class);
      HealthIndicator health =
          application.getBean("leaseholdHealthIndicator", HealthIndicator.class);
      await("the node is healthy").until(() -> isUp(health));
      assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);

      Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().matches("n1@.*-StateMachineUpdater"))
          .forEach(Thread::interrupt);

      await("liveness is broken")
          .until(() -> availability.getLivenessState() == LivenessState.BROKEN);
      // Boot publishes this at the end of a start, even if the member has already failed.
      AvailabilityChangeEvent.publish(application, LivenessState.CORRECT);
      await("it is broken again")
          .until(() -> availability.getLivenessState() == LivenessState.BROKEN);
    }
  }

  @Test
  void lockedLogShowsInTheIndicatorButLeavesLivenessCorrect() {
    try (ConfigurableApplicationContext application = run(PlainApplication.class)) {
      HealthIndicator health =
          application.getBean("leaseholdHealthIndicator", HealthIndicator.class);
      await("the node is healthy").until(() -> isUp(health));
      MemberInternals member = RaftLeases.internalsOf(application.getBean(RaftLeases.class));

      try (Subscription _ = StoreLock.LOG_WRITE.hold(member.store().store())) {
        await("the indicator names the cause")
            .atMost(Duration.ofSeconds(40))
            .untilAsserted(() ->
                assertThat(CompletableFuture.supplyAsync(health::health))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .asString()
                    .contains("DOWN", "is blocked"));
        assertThat(application.getBean(ApplicationAvailability.class).getLivenessState())
            .isEqualTo(LivenessState.CORRECT);
      }

      await("the node recovers").until(() -> isUp(health));
    }
  }

  @Test
  void livenessHoldsWhileTheNextStartWouldFail() throws IOException {
    try (ConfigurableApplicationContext application = run(PlainApplication.class)) {
      ApplicationAvailability availability = application.getBean(ApplicationAvailability.class);
      RaftLeases member = application.getBean(RaftLeases.class);
      await("the node serves").until(() -> member.health().toCompletableFuture().join().serves());
      Path data = directory.resolve("n1");

      Path detached = Files.move(data, directory.resolve("detached"));

      await("the member fails").until(() -> member.status().failure().isPresent());
      await("liveness holds")
          .during(Duration.ofSeconds(3))
          .until(() -> availability.getLivenessState() == LivenessState.CORRECT);
      Files.move(detached, data);
      await("liveness is broken")
          .until(() -> availability.getLivenessState() == LivenessState.BROKEN);
    }
  }

  @Test
  void restartCannotHelpAfterADependencyConflict() {
    try (ConfigurableApplicationContext application = run(PlainApplication.class)) {
      MemberInternals member = RaftLeases.internalsOf(application.getBean(RaftLeases.class));

      member.store().store().abort(new NoSuchMethodError("simulated"));

      assertThat(member.restartReason().orElseThrow())
          .contains("NoSuchMethodError", "dependency versions");
      assertThat(member.restartCanHelp()).isFalse();
    }
  }

  private static long acquired(String lease) {
    return METERS
        .find("leasehold.acquires")
        .tag("outcome", "acquired")
        .tag("lease", lease)
        .timers()
        .stream()
        .mapToLong(Timer::count)
        .sum();
  }

  private static boolean isUp(HealthIndicator indicator) {
    Health health = indicator.health();
    return health != null && health.getStatus().equals(Status.UP);
  }

  /**
   * Includes gRPC's threads, which the process shares and which end a second after their last use.
   */
  private static List<String> nodeThreadsExcept(Set<Thread> others) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !others.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.matches("(lease(hold)?-.*)?n1\\b.*|lease-.*|grpc.*|Thread-.*"))
        .toList();
  }
}
