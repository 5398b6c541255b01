package io.leasehold.raft.spring;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.testing.RecordedLog;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** A job's grace within Spring's shutdown. */
final class JobShutdownTest {

  private static final Duration LIMIT = ofMinutes(1);

  @AutoClose private final LeaseProvider leases = InMemoryLeases.create();
  @AutoClose private final RecordedLog log = RecordedLog.of(ShutdownBudget.class);
  private final CompletableFuture<SingletonContext> started = new CompletableFuture<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final CompletableFuture<String> seenByOtherBeans = new CompletableFuture<>();

  private UnaryOperator<Singleton.Builder> options = job -> job.shutdownGrace(ofMinutes(10));

  private Singleton job() {
    return options
        .apply(Singleton.builder(leases, LeaseSettings.of("report", "a", ofHours(1))))
        .every(ofHours(1))
        .clock(() -> Instant.EPOCH)
        .buildAsync(context -> {
          context.onCancel(() -> ended.complete("cancelled"));
          started.complete(context);
          return ended;
        });
  }

  private ApplicationContextRunner runner(String timeout) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LeaseholdLifecycleAutoConfiguration.class))
        .withPropertyValues(ShutdownBudget.PROPERTY + "=" + timeout)
        .withBean(OtherBean.class, OtherBean::new)
        .withBean(Singleton.class, this::job);
  }

  private final class OtherBean implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
      seenByOtherBeans.complete(ended.getNow("running"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runFinishesBeforeOtherBeansStop(boolean byDefault) {
    if (byDefault) {
      options = UnaryOperator.identity();
    }
    runner("605s")
        .run(context -> {
          assertThat(started).succeedsWithin(LIMIT);
          Thread closing = new Thread(context::close);
          closing.start();
          await().atMost(LIMIT).until(() -> closing.getState() == Thread.State.TIMED_WAITING);
          ended.complete("finished");
          closing.join();
        });

    assertThat(seenByOtherBeans).isCompletedWithValue("finished");
    assertThat(log.warningsWith("605 s")).isEmpty();
  }

  @Test
  void shortPhaseWarnsAtTheStartAndCancelsBeforeOtherBeansStop() {
    runner("2s")
        .run(_ -> {
          assertThat(started).succeedsWithin(LIMIT);
          assertThat(log.warningsWith("gets only 1 s of its shutdownGrace of 10 min"))
              .singleElement()
              .asString()
              .endsWith("to 605s");
        });

    assertThat(seenByOtherBeans).isCompletedWithValue("cancelled");
  }
}
