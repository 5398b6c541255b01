package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.memory.InMemoryLeases;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each cause of a cancellation, with and without the interrupt. Nothing else may differ. */
final class InterruptOnCancelTest extends JobTestBase {

  @AutoClose private final Step step = new Step();

  private Singleton startStep(Singleton.Builder builder) {
    Singleton singleton = builder.threadFactory(step).start(step);
    time.runDue();
    assertThat(step.awaitStart().checkAlive()).isTrue();
    return singleton;
  }

  private void assertCancelled(boolean interrupted) {
    assertThat(step.awaitStart().checkAlive()).isFalse();
    assertThat(step.awaitStart().isCancelled()).isTrue();
    assertThat(step.cancellations()).isOne();
    assertThat(step.wasInterrupted()).isEqualTo(interrupted);
  }

  private void finishStep() throws InterruptedException {
    step.finish();
    time.advance(ofSeconds(1));
  }

  @ParameterizedTest
  @CsvSource({
    "stop, false", "shutdown, false", "stepDown, false",
    "stop, true", "shutdown, true", "stepDown, true"
  })
  void gracefulStopReleasesTheLeaseOnlyAfterTheStep(String call, boolean interrupt)
      throws InterruptedException {
    Singleton first = startStep(builder("a").interruptOnCancel(interrupt));
    start(builder("b"));

    CompletionStage<Void> stopped =
        switch (call) {
          case "stop" -> first.stop();
          case "shutdown" -> first.shutdown();
          default -> first.stepDown(ofMinutes(1));
        };
    assertCancelled(false);
    time.advance(ofSeconds(9));
    assertThat(step.awaitStart().isHeld()).isTrue();
    assertThat(stopped).isNotDone();
    assertThat(job.started()).isZero();

    finishStep();
    assertThat(stopped).isCompleted();
    assertThat(job.started()).isOne();
    assertCancelled(false);
    assertThat(first.statistics().taskFailures()).isZero();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void taskThatDoesNotEndIsStuckAndStillNotInterrupted() throws InterruptedException {
    Singleton first = startStep(builder("a").interruptOnCancel(false));
    start(builder("b"));
    var _ = first.stop();
    time.advance(ofSeconds(29));
    assertThat(first.statistics().stuck()).isFalse();

    time.advance(ofMinutes(5));
    assertThat(first.statistics().stuck()).isTrue();
    assertThat(job.started()).isZero();
    assertCancelled(false);
    assertThat(log.messages())
        .hasSize(2)
        .noneMatch(line -> line.contains("is interrupted"))
        .last()
        .asString()
        .contains("is stuck: it was cancelled at least 10 s ago")
        .contains(TroubleshootingAdvice.forStuckTask());

    finishStep();
    assertThat(first.statistics().stuck()).isFalse();
    assertThat(job.started()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void lossCancelsASingletonOrATick(boolean interrupt, boolean scheduled) {
    startStep((scheduled ? everyMinute("a") : builder("a")).interruptOnCancel(interrupt));

    long token = step.awaitStart().fencingToken();
    assertThat(cluster.node("b").inspector().revoke(name, token, "test"))
        .isCompletedWithValue(true);
    time.advance(ofSeconds(1));

    assertCancelled(interrupt);
    assertThat(step.awaitStart().isHeld()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timeoutDoesNotInterruptWhetherTheOptionComesFirstOrLast(boolean first)
      throws InterruptedException {
    Duration timeout = ofSeconds(20);
    Singleton.Builder builder =
        first
            ? builder("a").interruptOnCancel(false).every(ofMinutes(1)).timeout(timeout)
            : everyMinute("a").timeout(timeout).threadFactory(step).interruptOnCancel(false);
    SingletonStatistics statistics = startStep(builder).statistics();

    time.advance(timeout);
    assertCancelled(false);
    assertThat(statistics.taskFailures()).isOne();
    assertThat(log.onlyMessage()).contains("timeout of 20 s");

    time.advance(ttl);
    assertThat(statistics.stuck()).isTrue();
    finishStep();
    assertThat(statistics.stuck()).isFalse();
    assertThat(statistics.lastSuccess()).isEmpty();
    assertCancelled(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endOfTheGraceCancelsATick(boolean interrupt) throws InterruptedException {
    Singleton singleton =
        startStep(everyMinute("a").interruptOnCancel(interrupt).shutdownGrace(ofSeconds(20)));
    CompletionStage<Void> stopped = singleton.stop();
    time.advance(ofSeconds(19));
    assertThat(step.awaitStart().checkAlive()).isTrue();

    time.advance(ofSeconds(1));
    assertCancelled(interrupt);
    assertThat(stopped).isNotDone();
    finishStep();
    assertThat(stopped).isCompleted();
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void closeOfTheSingletonOrItsProviderWaitsForTheStep(boolean interrupt, boolean ofProvider)
      throws InterruptedException {
    try (LeaseProvider leases = InMemoryLeases.create()) {
      Singleton singleton =
          Singleton.builder(leases, LeaseSettings.of(name, "a", ofMinutes(1)))
              .threadFactory(step)
              .interruptOnCancel(interrupt)
              .start(step);
      SingletonContext context = step.awaitStart();

      var closed = CompletableFuture.runAsync(ofProvider ? leases::close : singleton::close);
      await().until(() -> step.cancellations() == 1);
      assertThat(context.isHeld()).isTrue();
      assertThat(closed).isNotDone();

      step.finish();
      assertThat(closed).succeedsWithin(ofMinutes(1));
      assertThat(context.isHeld()).isFalse();
      assertCancelled(false);
    }
  }

  @Test
  void optionSurvivesARestartAndLaterChangesOfTheBuilder() {
    Singleton.Builder builder = builder("a").threadFactory(step).interruptOnCancel(false);
    Singleton singleton = builder.build(step);
    builder.interruptOnCancel(true);
    Singleton holder = start(builder("b"));
    singleton.start();
    assertThat(singleton.stop()).isCompleted();
    var unusedHolder = holder.stop();
    job.last().end();

    singleton.start();
    time.runDue();
    step.awaitStart();
    var _ = singleton.stop();

    assertCancelled(false);
  }
}
