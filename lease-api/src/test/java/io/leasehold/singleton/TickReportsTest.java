package io.leasehold.singleton;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The warnings and statistics of a job's ticks. */
final class TickReportsTest extends JobTestBase {

  private static final String CANCELLED = "cancelled its tick of 1970-01-01T00:00:00Z";

  @Test
  void stopWithoutGraceWarnsOnceWithoutWaitingForTheRun() {
    var _ = start(everyMinute("a").shutdownGrace(Duration.ZERO)).stop();
    assertThat(log.onlyMessage()).contains(CANCELLED, "shutting down", "shutdownGrace");

    time.advance(ofSeconds(9));
    job.last().ended.completeExceptionally(new InterruptedException());
    assertThat(log.levels()).containsExactly(Level.WARNING);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "stop | atLeastOnce(), a longer shutdownGrace, or interruptOnCancel(false)",
        "timeout | atLeastOnce(), a longer timeout, or interruptOnCancel(false)",
        "loss | atLeastOnce() or interruptOnCancel(false)"
      })
  void interruptedTickWarnsOfItsRollbackWithTheRemediesForItsCause(String cause, String remedies) {
    assertThat(cancelBlockingTick(everyMinute("a"), cause))
        .contains("is not repeated", "transaction rolls back, even if its work is complete")
        .endsWith("; use " + remedies);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tickThatIsRepeatedOrNotInterruptedWarnsOfNoRollback(boolean repeated) {
    Singleton.Builder builder =
        repeated ? everyMinute("a").atLeastOnce() : everyMinute("a").interruptOnCancel(false);

    assertThat(cancelBlockingTick(builder, "stop")).endsWith("shutdownGrace of 20 s");
  }

  /** Returns the warning. The task ignores its interrupt, so that only this thread logs. */
  private String cancelBlockingTick(Singleton.Builder builder, String cause) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Singleton singleton = builder.timeout(ofSeconds(30)).start(_ -> end.join());
    try {
      time.runDue();
      switch (cause) {
        case "stop" -> assertThat(singleton.stop()).isNotDone();
        case "loss" -> cluster.disconnect("a");
        default -> {}
      }
      time.advance(ofSeconds(31));
      List<String> warnings = log.messages().stream().filter(it -> it.contains(CANCELLED)).toList();
      assertThat(warnings).hasSize(1);
      return warnings.getFirst();
    } finally {
      end.complete(null);
    }
  }

  @Test
  void stepDownNamesTheCancelledTick() {
    var _ = start(everyMinute("a").shutdownGrace(Duration.ZERO)).stepDown(ofMinutes(1));

    assertThat(log.onlyMessage()).contains(CANCELLED, "stepping down for 1 min");
  }

  @Test
  void lossNamesTheCancelledTick() {
    start(everyMinute("a"));
    cluster.disconnect("a");
    time.advance(ttl);

    assertThat(log.messages()).filteredOn(line -> line.contains(CANCELLED)).hasSize(1);
  }

  @Test
  void runThatReturnsBeforeItsLossIsReportedCountsAsCancelled() {
    start(everyMinute("a"));
    var _ = cluster.node("a").lease(LeaseSettings.of(name, "a", ttl)).release();
    time.runDue();
    assertThat(job.last().context.checkAlive()).isFalse();
    assertThat(job.last().context.isCancelled()).isFalse();
    job.last().end();

    assertThat(log.onlyMessage()).contains(CANCELLED, "no longer held");
  }

  @Test
  void idleJobStopsWithoutAWarning() {
    Singleton singleton = start(everyMinute("a"));
    job.last().end();
    singleton.close();

    assertThat(log.messages()).isEmpty();
  }

  @Test
  void failedTickIsLoggedAndCounted() {
    Singleton singleton = start(everyMinute("a"));
    job.last().ended.completeExceptionally(new IOException("no database"));
    time.runDue();

    assertThat(log.onlyMessage()).contains("failed in its tick of 1970-01-01T00:00:00Z");
    assertThat(singleton.statistics().toString())
        .contains("taskStarts=1, taskFailures=1, failing=true, stuck=false");
  }

  @Test
  void hungRunIsFailingFromTheFirstSkippedTickUntilALaterOneSucceeds() {
    SingletonStatistics statistics = start(everyMinute("a")).statistics();
    time.advance(ofSeconds(119));
    assertThat(statistics.failing()).as("while the next tick can still start").isFalse();

    time.advance(ofSeconds(5));
    assertThat(statistics.failing()).isTrue();
    time.advance(ofMinutes(10));
    assertThat(statistics.failing()).isTrue();

    job.last().end();
    job.last().end();
    assertThat(statistics.failing()).isFalse();
    assertThat(statistics.taskFailures()).isZero();
  }

  @Test
  void forwardStepOfTheClockRunsTheLatestTick() {
    SingletonStatistics statistics = start(everyMinute("a")).statistics();
    job.last().end();
    origin = origin.plusSeconds(220);
    time.advance(ofSeconds(5));

    assertThat(log.onlyMessage()).contains("skipped 2 ticks from 1970-01-01T00:01:00Z");
    job.last().end();
    assertThat(statistics.failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void exceptionOfATaskIsAnError(boolean scheduled) {
    start(scheduled ? everyMinute("a") : builder("a"));
    job.last().ended.completeExceptionally(new IOException("no database"));

    assertThat(log.levels()).containsExactly(Level.SEVERE);
  }

  @Test
  void eachBackwardStepOfTheClockIsLoggedOnceAfterAFailedTick() {
    start(everyMinute("a"));
    job.last().ended.completeExceptionally(new IOException("no database"));
    for (int step = 1; step <= 2; step++) {
      origin = origin.minusSeconds(600);
      time.advance(ttl);
      origin = origin.plusSeconds(600);
      time.advance(ttl);

      assertThat(log.messages())
          .filteredOn(line -> line.contains("ahead of this clock"))
          .hasSize(step);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout", "shutting down", "failed"})
  void reasonIsLoggedBeforeACancellationActionCanBlock(String reason) {
    Singleton singleton = start(everyMinute("a").timeout(ttl).shutdownGrace(Duration.ZERO));
    List<String> logged = new ArrayList<>();
    job.last().context.onCancel(() -> logged.addAll(log.messages()));
    switch (reason) {
      case "timeout" -> time.advance(ttl);
      case "failed" -> job.last().ended.completeExceptionally(new IOException("no database"));
      default -> assertThat(singleton.stop()).isNotDone();
    }

    assertThat(logged).singleElement().asString().contains(reason);
  }
}
