package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseSettings;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run's timeout and its grace. */
final class TickLimitsTest extends JobTestBase {

  private Singleton withGrace(String node) {
    return start(everyMinute(node).shutdownGrace(ofSeconds(80)));
  }

  @Test
  void timeoutIsOneFailureAndTheNextTickRuns() {
    SingletonStatistics statistics = start(everyMinute("a").timeout(ofSeconds(20))).statistics();
    time.advance(ofMillis(19_999));
    assertThat(job.last().context.checkAlive()).isTrue();
    time.advance(ofMillis(1));
    assertThat(job.last().cancellations).isOne();
    assertThat(statistics.failing()).isTrue();
    job.last().end();
    time.runDue();
    assertThat(statistics.failing()).isTrue();
    assertThat(statistics.lastSuccess()).isEmpty();

    time.advance(ofSeconds(45));
    job.last().end();
    time.advance(ofSeconds(50));
    assertThat(statistics.failing()).isFalse();
    assertThat(statistics.taskFailures()).isOne();
    assertThat(statistics.finishedRuns()).isEqualTo(2);
    assertThat(statistics.totalRunTime()).isEqualTo(ofSeconds(25));
    assertThat(log.onlyMessage()).contains("00:00:00Z", "timeout of 20 s");
  }

  @Test
  void runThatIgnoresItsTimeoutIsStuckAndKeepsTheLease() {
    SingletonStatistics statistics = start(everyMinute("a").timeout(ofSeconds(20))).statistics();
    start(everyMinute("b"));
    time.advance(ofSeconds(29));
    assertThat(statistics.stuck()).isFalse();
    time.advance(ofMinutes(5));
    assertThat(statistics.stuck()).isTrue();
    assertThat(job.started()).isOne();
    assertThat(log.messages())
        .filteredOn(line -> line.contains("is stuck"))
        .singleElement()
        .asString()
        .contains("is stuck in its tick")
        .contains(TroubleshootingAdvice.forStuckTask());

    job.last().end();
    time.runDue();
    assertThat(statistics.stuck()).isFalse();
    assertThat(job.started()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runFinishesBeyondTheTtlAndLeavesTheNextTickToTheSuccessor(boolean stepsDown) {
    Singleton first = withGrace("a");
    Singleton second = withGrace("b");
    CompletionStage<Void> stopped = stepsDown ? first.stepDown(Duration.ZERO) : first.stop();
    time.advance(ofMillis(79_999));
    assertThat(job.started()).isOne();
    assertThat(job.last().context.checkAlive()).isTrue();
    assertThat(first.statistics().stuck()).isFalse();
    assertThat(stopped).isNotDone();

    job.last().end();
    time.advance(ofSeconds(1));
    assertThat(stopped).isCompleted();
    assertThat(first.statistics().lastSuccess()).hasValue(Instant.ofEpochMilli(79_999));
    assertThat(second.statistics().runningTick()).hasValue(Instant.ofEpochSecond(60));
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void runIsCancelledAfterTheFirstGraceAndStuckATtlLater() {
    Singleton singleton = withGrace("a");
    var unusedStepDown = singleton.stepDown(Duration.ZERO);
    time.advance(ofSeconds(40));
    var unusedStop = singleton.stop();
    time.advance(ofSeconds(40));
    assertThat(job.last().cancellations).isOne();
    assertThat(log.onlyMessage()).contains("shutdownGrace of 80 s");
    assertThat(singleton.statistics().stuck()).isFalse();

    time.advance(ttl);
    assertThat(singleton.statistics().stuck()).isTrue();
  }

  @Test
  void closeDoesNotWaitOutTheGraceOfAStuckRun() {
    ttl = ofMillis(200);
    Singleton singleton = start(everyMinute("a").timeout(ttl).shutdownGrace(ofHours(1)));
    time.advance(ofSeconds(1));

    assertThat(CompletableFuture.runAsync(singleton::close)).succeedsWithin(ofMinutes(1));
    assertThat(job.last().context.isHeld()).isTrue();
  }

  @Test
  void idleJobStopsImmediately() {
    Singleton singleton = withGrace("a");
    job.last().end();
    CompletionStage<Void> stopped = singleton.stop();
    time.runDue();

    assertThat(stopped).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lossGetsNoGrace(boolean whileStopping) {
    Singleton singleton = withGrace("a");
    if (whileStopping) {
      var _ = singleton.stop();
    }
    cluster.disconnect("a");
    time.advance(ttl);

    assertThat(job.last().cancellations).isOne();
    assertThat(log.messages()).isNotEmpty().noneMatch(line -> line.contains("shutdownGrace"));
  }

  @Test
  void timeoutAlsoAppliesDuringTheGrace() {
    var _ = start(everyMinute("a").timeout(ofSeconds(5)).shutdownGrace(ofHours(1))).stop();
    time.advance(ofSeconds(5));

    assertThat(job.last().cancellations).isOne();
  }

  @Test
  void stoppedJobLeavesNoTimer() {
    AtomicInteger fired = new AtomicInteger();
    Timer counting =
        (delay, task) ->
            time.schedule(
                delay,
                () -> {
                  fired.incrementAndGet();
                  task.run();
                });
    var _ =
        start(
                builder("a")
                    .timer(counting)
                    .daily(LocalTime.MIDNIGHT, ZoneOffset.UTC)
                    .timeout(ofMinutes(1))
                    .shutdownGrace(ofMinutes(1)))
            .stop();
    job.last().end();
    time.runDue();
    fired.set(0);
    time.advance(ofDays(2));

    assertThat(fired).hasValue(0);
  }

  @Test
  void badLimitsAreRejectedBeforeTheStart() {
    for (Duration bad : new Duration[] {null, ofMillis(-1)}) {
      assertThatThrownBy(() -> builder("a").timeout(bad)).hasMessageStartingWith("timeout: must");
      assertThatThrownBy(() -> builder("a").shutdownGrace(bad))
          .hasMessageStartingWith("shutdownGrace: must");
    }
    assertThatThrownBy(() -> builder("a").timeout(Duration.ZERO)).hasMessageContaining("positive");
    assertThatThrownBy(() -> builder("a").shutdownGrace(ofDays(1)))
        .hasMessageContaining("at most 24 h");
    assertThatThrownBy(() -> start(builder("a").timeout(ttl)))
        .hasMessageContaining("timeout needs a schedule");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void missedRenewalNamesTheQuorumOnlyDuringAGrace(boolean whileStopping) {
    Singleton singleton = withGrace("a");
    if (whileStopping) {
      var _ = singleton.stop();
    }
    cluster.disconnect("a");
    time.advance(ttl);

    assertThat(log.messages())
        .filteredOn(line -> line.contains("a grace needs a quorum"))
        .hasSize(whileStopping ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unreportedLossDuringAGraceNamesTheQuorum(boolean runNoticesFirst) {
    var unusedStop = withGrace("a").stop();
    var unusedRelease = cluster.node("a").lease(LeaseSettings.of(name, "a", ttl)).release();
    time.advance(runNoticesFirst ? Duration.ZERO : ofSeconds(5));
    job.last().end();

    assertThat(log.onlyMessage()).contains("a grace needs a quorum");
  }

  @Test
  void revocationDuringAGraceKeepsItsReason() {
    var unusedStop = withGrace("a").stop();
    long token = job.last().context.fencingToken();
    var unusedRevoke = cluster.node("b").inspector().revoke(name, token, "maintenance");
    time.advance(ofSeconds(5));

    assertThat(log.messages())
        .filteredOn(line -> line.contains("cancelled its tick"))
        .singleElement()
        .asString()
        .contains("maintenance")
        .doesNotContain("quorum");
  }
}
