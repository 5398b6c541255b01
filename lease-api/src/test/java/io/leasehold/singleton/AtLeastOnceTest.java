package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AtLeastOnceTest extends JobTestBase {

  private final InterceptedStore store = new InterceptedStore();

  private Singleton.Builder on(LeaseProvider provider, String node) {
    return Singleton.builder(provider, LeaseSettings.of(name, node, ttl))
        .timer(cluster.timer(node))
        .clock(() -> origin.plusNanos(time.nanos()));
  }

  private Singleton.Builder atLeastOnce(String node) {
    return on(store.on(cluster.node(node)), node).atLeastOnce();
  }

  private Singleton.Builder hourly(String node) {
    return atLeastOnce(node).every(ofHours(1));
  }

  private void assertAttemptsOfFirstTick(int count) {
    assertThat(job.started()).isEqualTo(count);
    assertThat(job.last().context.tickTime()).isEqualTo(Instant.EPOCH);
  }

  private void failRecords() {
    store.replace(
        "Checkpoint.saveAsync", _ -> failedStage(new LeaseUnavailableException("no quorum")));
  }

  @Test
  void blockingTaskRunsUntilItReturns() {
    List<Instant> ticks = new CopyOnWriteArrayList<>();
    hourly("a")
        .threadFactory(body ->
            new Thread() {
              @Override
              public synchronized void start() {
                body.run();
              }
            })
        .interruptOnCancel(false)
        .start(context -> {
          ticks.add(context.tickTime());
          if (ticks.size() < 3) {
            throw new IOException("no database");
          }
        });
    time.advance(ofMinutes(59));

    assertThat(ticks).containsExactly(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);
  }

  @Test
  void attemptThatTimesOutIsRepeatedOnlyAfterItHasStopped() {
    SingletonStatistics statistics = start(hourly("a").timeout(ofSeconds(5))).statistics();
    time.advance(ofMinutes(1));
    assertAttemptsOfFirstTick(1);
    job.last().end();
    time.advance(ofSeconds(1));
    assertAttemptsOfFirstTick(2);
    assertThat(statistics.failing()).isTrue();

    job.last().end();
    time.advance(ofMinutes(30));
    assertAttemptsOfFirstTick(2);
    assertThat(statistics.failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"crash", "loss", "grace"})
  void successorRepeatsAnUnfinishedTick(String fault) {
    Singleton first = start(hourly("a"));
    Job.Run cut = job.last();
    cut.context.onCancel(cut::end);
    start(hourly("b"));
    switch (fault) {
      case "crash" -> cluster.crash("a");
      case "loss" -> cluster.disconnect("a");
      default -> assertThat(first.stop()).isNotDone();
    }
    time.advance(ofSeconds(25));

    assertAttemptsOfFirstTick(2);
    assertThat(job.last().context.fencingToken()).isGreaterThan(cut.context.fencingToken());
    assertThat(log.messages()).noneMatch(line -> line.contains("not repeated"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"daily", "P1D", "P7D"})
  void recordOutlastsItsTickThroughRestarts(String schedule) {
    ttl = ofMinutes(5);
    Supplier<Singleton.Builder> restarted =
        () ->
            schedule.equals("daily")
                ? atLeastOnce("a").daily(LocalTime.MIDNIGHT, UTC)
                : atLeastOnce("a").every(Duration.parse(schedule));
    start(restarted.get());
    job.last().end();
    for (int restart = 0; restart < 47; restart++) {
      time.advance(ofMinutes(30));
      cluster.crash("a");
      start(restarted.get());
    }
    time.advance(ofMinutes(29));

    assertAttemptsOfFirstTick(1);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void gracefulStopWaitsForTheRecordAndItsRetry() {
    Singleton first = start(hourly("a"));
    start(hourly("b"));
    CompletionStage<Void> stopped = first.stop();
    failRecords();
    job.last().end();
    time.advance(ofSeconds(2));
    assertThat(stopped).isNotDone();
    assertThat(log.onlyMessage()).contains("cannot save", "no quorum");

    store.heal();
    time.advance(ofSeconds(5));
    assertThat(stopped).isDone();
    assertAttemptsOfFirstTick(1);
  }

  @Test
  void failingRecordDelaysAStopOnlyForTheGrace() {
    Singleton singleton = start(hourly("a"));
    failRecords();
    job.last().end();
    CompletionStage<Void> stopped = singleton.stop();
    time.advance(ofSeconds(20));

    assertThat(stopped).isDone();
  }

  @Test
  void crashBeforeTheRecordRepeatsTheTick() {
    start(hourly("a"));
    start(hourly("b"));
    store.replace("Checkpoint.saveAsync", _ -> new CompletableFuture<>());
    job.last().end();
    cluster.crash("a");
    store.heal();
    time.advance(ttl.multipliedBy(2));

    assertAttemptsOfFirstTick(2);
  }

  @Test
  void noAttemptStartsWhileTheRecordCannotBeRead() {
    LeaseProvider node = cluster.node("a");
    LeaseInspector failing =
        proxy(
            LeaseInspector.class,
            (_, _, _) -> failedStage(new LeaseUnavailableException("no quorum")));
    LeaseProvider provider =
        withInspector(
            node, () -> time.nanos() < ofSeconds(10).toNanos() ? failing : node.inspector());
    Singleton singleton = start(on(provider, "a").every(ofHours(1)).atLeastOnce());
    time.advance(ofSeconds(9));
    assertThat(job.started()).isZero();
    assertThat(singleton.statistics().failing()).isTrue();
    assertThat(log.onlyMessage()).contains("cannot read", "no quorum");

    time.advance(ofSeconds(10));
    assertAttemptsOfFirstTick(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodesWithAndWithoutTheOptionShareAJob(boolean optionFirst) {
    Singleton first = start(optionFirst ? hourly("a") : builder("a").every(ofHours(1)));
    start(optionFirst ? builder("b").every(ofHours(1)) : hourly("b"));
    job.last().end();
    time.advance(ofMinutes(5));
    first.close();
    time.advance(ofMinutes(54));
    assertAttemptsOfFirstTick(1);

    time.advance(ofMinutes(1));
    assertThat(job.started()).isEqualTo(2);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void optionNeedsASchedule() {
    assertThatIllegalStateException()
        .isThrownBy(() -> atLeastOnce("a").buildAsync(job))
        .withMessageContaining("atLeastOnce needs a schedule");
  }

  private static LeaseProvider withInspector(LeaseProvider node, Supplier<LeaseInspector> other) {
    return proxy(
        LeaseProvider.class,
        (_, method, arguments) ->
            method.getName().equals("inspector") ? other.get() : method.invoke(node, arguments));
  }
}
