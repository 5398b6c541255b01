package io.leasehold.raft.spring;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.singleton.Step;
import io.leasehold.testing.RecordedLog;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Spring's shutdown interrupts a task only after its grace, and only if its builder allows that.
 */
final class InterruptAtShutdownTest {

  private static final LeaseSettings SETTINGS = LeaseSettings.of("relay", "a", ofMinutes(2));

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();
  @AutoClose private final Step step = new Step();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LeaseholdLifecycleAutoConfiguration.class));

  private Singleton.Builder singleton(boolean interrupt) {
    return Singleton.builder(leases, SETTINGS).interruptOnCancel(interrupt).threadFactory(step);
  }

  private void assertCloseWaitsForTheStep(ApplicationContextRunner application, boolean interrupt) {
    application.run(context -> {
      SingletonContext task = step.awaitStart();
      CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
      await().atMost(ofMinutes(1)).until(() -> step.cancellations() == 1);
      assertThat(task.checkAlive()).isFalse();
      assertThat(task.isHeld()).isTrue();
      assertThat(closed).isNotDone();

      step.finish();
      assertThat(closed).succeedsWithin(ofMinutes(1));
      assertThat(task.isHeld()).isFalse();
      assertThat(step.wasInterrupted()).isEqualTo(interrupt);
    });
  }

  @Test
  void singletonFinishesItsStepByDefault() {
    assertCloseWaitsForTheStep(
        runner.withBean(Singleton.class, () -> singleton(true).build(step)), false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shortTimeoutEndsTheDefaultGraceWithoutAWarningAtTheStart(boolean ofPartitions) {
    ApplicationContextRunner brief = runner.withPropertyValues(ShutdownBudget.PROPERTY + "=1s");
    Partitions.Builder worker = Partitions.builder(leases, SETTINGS, 1).threadFactory(step);
    try (RecordedLog log = RecordedLog.of(ShutdownBudget.class)) {
      (ofPartitions
              ? brief.withBean(Partitions.class, () -> worker.build(step::run))
              : brief.withBean(Singleton.class, () -> singleton(true).build(step)))
          .run(context -> {
            step.awaitStart();
            var closed = CompletableFuture.runAsync(context::close);
            await().atMost(ofSeconds(15)).until(step::wasInterrupted);
            step.finish();
            assertThat(closed).succeedsWithin(ofMinutes(1));
          });
      assertThat(log.warningsWith("shutdownGrace of 20 s")).isEmpty();
    }
  }

  @Test
  void partitionFinishesItsStepByDefault() {
    Partitions.Builder builder = Partitions.builder(leases, SETTINGS, 1).threadFactory(step);

    assertCloseWaitsForTheStep(
        runner.withBean(Partitions.class, () -> builder.build(step::run)), false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tickWhoseGraceSpringEndsFollowsItsOption(boolean interrupt) {
    Singleton.Builder job =
        singleton(interrupt)
            .every(ofHours(1))
            .clock(() -> Instant.EPOCH)
            .shutdownGrace(ofMinutes(10));

    assertCloseWaitsForTheStep(
        runner
            .withPropertyValues(ShutdownBudget.PROPERTY + "=1s")
            .withBean(Singleton.class, () -> job.build(step)),
        interrupt);
  }
}
