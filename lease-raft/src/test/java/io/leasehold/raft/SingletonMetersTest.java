package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.RunningWork;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.AsyncSingletonTask;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.VirtualTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The meters of one singleton's instances, as the alerts read them. */
final class SingletonMetersTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final CompletableFuture<Void> fixed = new CompletableFuture<>();

  @AfterEach
  void close() {
    fixed.complete(null);
    cluster.close();
  }

  private Singleton build(String node, Duration retryInterval, AsyncSingletonTask task) {
    Singleton singleton =
        Singleton.builder(cluster.node(node), LeaseSettings.of("poller", node, TTL))
            .retryInterval(retryInterval)
            .timer(time)
            .random(new SplittableRandom(node.hashCode()))
            .buildAsync(task);
    var _ = SingletonMeters.register(singleton, registry, "instance", node);
    return singleton;
  }

  private Singleton start(String node, Duration retryInterval, AsyncSingletonTask task) {
    Singleton singleton = build(node, retryInterval, task);
    singleton.start();
    time.advance(Duration.ofMillis(100));
    return singleton;
  }

  private static CompletableFuture<Void> untilCancelled(SingletonContext context) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    context.onCancel(() -> ended.completeExceptionally(new IOException("socket closed")));
    return ended;
  }

  private CompletableFuture<Void> failUntilFixed(SingletonContext context) throws IOException {
    if (!fixed.isDone()) {
      throw new IOException("planned");
    }
    return untilCancelled(context);
  }

  private double value(String node, String name) {
    return registry
        .get("leasehold.singleton." + name)
        .tags("singleton", "poller", "instance", node)
        .meter()
        .measure()
        .iterator()
        .next()
        .getValue();
  }

  /** Returns the gauges that are 1. */
  private List<String> raised(String node) {
    return Stream.of("started", "running", "waiting", "stuck", "failing")
        .filter(name -> value(node, name) == 1)
        .toList();
  }

  private void assertRaisedFor(Duration duration, String node, String... gauges) {
    for (long second = 0; second < duration.toSeconds(); second++) {
      assertThat(raised(node)).as("%s in second %s", node, second).containsExactly(gauges);
      time.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void handOverAndRestartCountNoFailureAndKeepTheTotals() {
    Singleton a = build("a", RETRY, SingletonMetersTest::untilCancelled);
    assertRaisedFor(TTL, "a");
    a.start();
    time.advance(TTL);
    Singleton b = start("b", RETRY, SingletonMetersTest::untilCancelled);
    assertRaisedFor(TTL, "a", "started", "running");
    assertRaisedFor(TTL, "b", "started", "waiting");

    var unusedStop = a.stop();
    assertRaisedFor(TTL.multipliedBy(2), "a");
    assertRaisedFor(TTL, "b", "started", "running");
    a.start();
    var unusedShutdown = b.shutdown();
    assertRaisedFor(TTL.multipliedBy(2), "b");

    assertThat(raised("a")).containsExactly("started", "running");
    assertThat(value("a", "starts")).isEqualTo(2);
    assertThat(value("a", "failures") + value("b", "failures")).isZero();
  }

  private Singleton startJob(
      String node, UnaryOperator<Singleton.Builder> options, AsyncSingletonTask task) {
    Singleton job =
        options
            .apply(
                Singleton.builder(cluster.node(node), LeaseSettings.of("poller", node, TTL))
                    .timer(time)
                    .every(DAY))
            .startAsync(task);
    var _ = SingletonMeters.register(job, registry, "instance", node);
    time.advance(Duration.ofSeconds(1));
    return job;
  }

  private AsyncSingletonTask failsOnTheSecondDay() {
    return run ->
        run.tickTime().equals(Instant.EPOCH.plus(DAY))
            ? CompletableFuture.failedFuture(new IOException("planned"))
            : CompletableFuture.completedFuture(null);
  }

  @Test
  void jobsFailureAndLastSuccessMoveToANewProcessAndLeaveTheFormerHolder() {
    time.advance(Duration.ofHours(23));
    Singleton a =
        startJob(
            "a",
            it -> it,
            _ ->
                fixed.isDone()
                    ? CompletableFuture.failedFuture(new IOException("planned"))
                    : fixed);
    time.advance(Duration.ofHours(1));
    fixed.complete(null);
    time.advance(DAY.plusMinutes(1));
    startJob("b", it -> it, _ -> fixed);
    var _ = a.stepDown(Duration.ZERO);
    time.advance(TTL);

    assertThat(raised("a")).containsExactly("started", "waiting");
    assertThat(value("a", "missed.ticks")).isZero();
    assertThat(raised("b")).containsExactly("started", "running", "failing");
    assertThat(value("b", "missed.ticks")).isOne();
    assertThat(value("b", "last.success")).isEqualTo(86_401);
  }

  @Test
  void jobThatWaitsForItsRetryIsOwnedAndOverdueOnlyFromTheFollowingTick() {
    startJob("a", Singleton.Builder::atLeastOnce, failsOnTheSecondDay());
    time.advance(DAY.plusHours(1));

    assertRaisedFor(Duration.ofMinutes(20), "a", "started", "running", "failing");
    assertThat(value("a", "overdue")).isZero();
    time.advance(DAY);
    assertThat(value("a", "overdue")).isEqualTo(80 * 60 + 1);
  }

  @Test
  void abandonedTickIsFailingLongEnoughForTheAlertAlthoughTheNextSucceeds() {
    startJob("a", Singleton.Builder::atLeastOnce, failsOnTheSecondDay());
    time.advance(DAY.multipliedBy(8));

    assertRaisedFor(Duration.ofMinutes(9), "a", "started", "running", "failing");
    assertThat(value("a", "last.success")).isGreaterThanOrEqualTo(8 * 86_400);
    time.advance(Duration.ofMinutes(2));
    assertThat(value("a", "failing")).isZero();
  }

  @Test
  void runThatHangsMakesTheFollowingTickOverdue() {
    startJob("a", it -> it, _ -> fixed);
    time.advance(DAY.minusSeconds(2));
    assertThat(value("a", "overdue")).isZero();

    time.advance(Duration.ofMinutes(15).plusSeconds(1));
    assertThat(value("a", "overdue")).isEqualTo(900);
  }

  @Test
  void cooldownIsNotWaiting() {
    Singleton a = start("a", RETRY, SingletonMetersTest::untilCancelled);
    var _ = a.stepDown(Duration.ofMinutes(10));

    assertRaisedFor(Duration.ofMinutes(9), "a", "started");
  }

  @Test
  void taskThatReturnsIsNeitherFailingNorWaitingBetweenItsRuns() {
    start("a", Duration.ofHours(1), _ -> CompletableFuture.completedFuture(null));

    assertRaisedFor(Duration.ofMinutes(45), "a", "started");
    time.advance(Duration.ofMinutes(30));
    assertThat(value("a", "starts")).isEqualTo(2);
    assertThat(value("a", "failures")).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 600})
  void taskThatAlwaysThrowsIsFailingAtEveryScrapeOfEveryInstance(int retrySeconds) {
    Duration retry = Duration.ofSeconds(retrySeconds);
    List<String> nodes = List.of("a", "b", "c");
    nodes.forEach(node -> start(node, retry, this::failUntilFixed));
    assertThat(nodes).map(node -> value(node, "failing")).containsOnly(0.0);
    time.advance(retry.multipliedBy(3));

    for (int scrape = 0; scrape < 120; scrape++) {
      assertThat(nodes).map(node -> value(node, "failing")).containsOnly(1.0);
      time.advance(Duration.ofSeconds(15));
    }
    assertThat(value("a", "failures")).isGreaterThan(3).isEqualTo(value("a", "starts"));
  }

  @Test
  void failingEndsOnTheHolderAndTheWaiterAMinuteAfterTheRetry() {
    start("a", RETRY, this::failUntilFixed);
    start("b", RETRY, this::failUntilFixed);
    time.advance(Duration.ofSeconds(30));
    fixed.complete(null);
    time.advance(Duration.ofSeconds(55));
    assertThat(value("a", "failing") + value("b", "failing")).isEqualTo(2);
    time.advance(Duration.ofSeconds(12));

    assertThat(List.of(raised("a"), raised("b")))
        .containsExactlyInAnyOrder(List.of("started", "running"), List.of("started", "waiting"));
  }

  @Test
  void failingEndsWhenTheTaskReturns() {
    start("a", RETRY, context -> fixed.isDone() ? fixed : failUntilFixed(context));
    time.advance(Duration.ofSeconds(30));
    assertThat(value("a", "failing")).isOne();
    fixed.complete(null);
    time.advance(Duration.ofSeconds(7));

    assertThat(value("a", "failing")).isZero();
  }

  @Test
  void failingEndsWhenTheSingletonStops() {
    Singleton a = start("a", RETRY, this::failUntilFixed);
    time.advance(Duration.ofSeconds(30));
    assertThat(value("a", "failing")).isOne();
    var _ = a.stop();

    assertRaisedFor(TTL, "a");
  }

  @Test
  void taskIsStuckAfterATtlEvenIfItsSingletonIsClosed() {
    Singleton a = start("a", RETRY, _ -> fixed);
    start("b", RETRY, SingletonMetersTest::untilCancelled);
    var _ = a.shutdown();
    assertRaisedFor(RunningWork.DEFAULT_GRACE.plus(TTL), "a");
    assertRaisedFor(TTL, "a", "stuck");
    assertThat(raised("b")).containsExactly("started", "waiting");

    fixed.complete(null);
    assertRaisedFor(TTL, "a");
  }

  @Test
  void instanceWithoutAStoreIsWaitingAlsoBetweenItsAttempts() {
    start("a", RETRY, SingletonMetersTest::untilCancelled);
    cluster.disconnect("a");
    time.advance(TTL.multipliedBy(6));

    assertRaisedFor(Duration.ofMinutes(5), "a", "started", "waiting");
  }

  @Test
  void instanceWhoseProviderWasClosedIsWaiting() {
    start("a", RETRY, SingletonMetersTest::untilCancelled);
    cluster.node("a").close();
    time.advance(TTL);

    assertRaisedFor(TTL, "a", "started", "waiting");
  }
}
