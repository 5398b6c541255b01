package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.TimedLease;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AtLeastOnceTest extends JobTestBase {

  private static final String ABANDONED = "abandoned the tick of 1970-01-01T00:00:00Z";

  private final InterceptedClaims claims = new InterceptedClaims();

  /** The second at which each attempt of {@link #fail} started. */
  private final List<Long> attempts = new ArrayList<>();

  private Singleton.Builder on(LeaseProvider provider, String node) {
    return Singleton.builder(provider, LeaseSettings.of(name, node, ttl))
        .timer(cluster.timer(node))
        .clock(() -> origin.plusNanos(time.nanos()));
  }

  private Singleton.Builder atLeastOnce(String node) {
    return on(claims.on(cluster.node(node)), node).atLeastOnce();
  }

  private Singleton.Builder hourly(String node) {
    return atLeastOnce(node).every(ofHours(1));
  }

  private CompletionStage<?> fail(SingletonContext context) {
    attempts.add(Duration.ofNanos(time.nanos()).toSeconds());
    return failedStage(new IOException("no database"));
  }

  private List<String> abandonments() {
    return log.messages().stream().filter(line -> line.contains("abandoned the tick")).toList();
  }

  private void assertAttemptsOfFirstTick(int count) {
    assertThat(job.started()).isEqualTo(count);
    assertThat(job.last().context.tickTime()).isEqualTo(Instant.EPOCH);
  }

  private void failRecords() {
    claims.onAcquire = (lease, duration) -> failedStage(new LeaseUnavailableException("no quorum"));
  }

  @Test
  void delayDoublesUpToFiveMinutesAndTheNextTickStartsOnTime() {
    hourly("a").startAsync(this::fail);
    time.advance(ofSeconds(3601));

    assertThat(attempts)
        .startsWith(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 255L, 511L, 811L, 1111L)
        .endsWith(3511L, 3600L, 3601L);
    assertThat(abandonments()).singleElement().asString().contains(ABANDONED, "no attempt");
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
  void tickIsAbandonedAfter21Hours() {
    ttl = ofMinutes(5);
    Singleton singleton = atLeastOnce("a").daily(LocalTime.MIDNIGHT, UTC).startAsync(this::fail);
    time.advance(ofHours(21).minusSeconds(1));
    assertThat(abandonments()).isEmpty();
    time.advance(ofHours(3));

    assertThat(attempts.get(attempts.size() - 1)).isBetween(21 * 3600L - 300, 21 * 3600L - 1);
    assertThat(abandonments()).singleElement().asString().contains(ABANDONED);
    assertThat(singleton.statistics().failing()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20, 21, 23})
  void firstDeploymentRunsTheLatestTickUnlessItIs21HoursOld(int hours) {
    origin = Instant.EPOCH.plus(ofDays(3)).plus(ofHours(hours));
    start(atLeastOnce("a").daily(LocalTime.MIDNIGHT, UTC));

    assertThat(job.started()).isEqualTo(hours < 21 ? 1 : 0);
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void ticksThatCloseWithoutAHolderAreReportedAndFailForTenMinutes() {
    Singleton first = start(atLeastOnce("a").every(ofSeconds(20)));
    job.last().end();
    first.close();
    time.advance(ofSeconds(65));
    Singleton second =
        atLeastOnce("b").every(ofSeconds(20)).startAsync(context -> completedStage(null));
    time.advance(ofMinutes(9));

    assertThat(log.messages())
        .singleElement()
        .asString()
        .contains("abandoned the tick of 1970-01-01T00:00:20Z", "before 1970-01-01T00:01:00Z");
    assertThat(second.statistics().lastSuccess()).isPresent();
    assertThat(second.statistics().failing()).isTrue();
    time.advance(ofMinutes(1));
    assertThat(second.statistics().failing()).isFalse();
  }

  @Test
  void ticksThatCloseWithoutAHolderAreReportedAlthoughAListingFails() {
    Singleton first = start(atLeastOnce("a").every(ofSeconds(20)));
    job.last().end();
    first.close();
    time.advance(ofSeconds(45));
    LeaseProvider node = cluster.node("b");
    LeaseInspector flaky =
        proxy(
            LeaseInspector.class,
            (self, method, arguments) ->
                method.getName().equals("listPrefix") && time.nanos() < ofSeconds(50).toNanos()
                    ? failedStage(new LeaseUnavailableException("no leader"))
                    : method.invoke(node.inspector(), arguments));
    start(on(withInspector(node, () -> flaky), "b").every(ofSeconds(20)).atLeastOnce());
    job.last().end();
    time.advance(ofSeconds(10));

    assertThat(abandonments())
        .singleElement()
        .asString()
        .contains("abandoned the tick of 1970-01-01T00:00:20Z, because");
  }

  @Test
  void denserCalendarAbandonsNoTickFromBeforeItsDeployment() {
    ttl = ofMinutes(5);
    Singleton daily = start(atLeastOnce("a").daily(LocalTime.MIDNIGHT, UTC));
    job.last().end();
    time.advance(ofMinutes(330));
    daily.close();
    start(atLeastOnce("b").calendar(UTC, from -> from.truncatedTo(HOURS).plusHours(1)));

    assertThat(job.last().context.tickTime()).isEqualTo(Instant.EPOCH.plus(ofHours(5)));
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void formerHolderReportsATickThatClosesDuringAnOutage() {
    SingletonStatistics statistics = hourly("a").startAsync(this::fail).statistics();
    time.advance(ofMinutes(30));
    cluster.disconnect("a");
    time.advance(ofMinutes(40));
    assertThat(statistics.failing()).isTrue();
    cluster.reconnect("a");
    time.advance(ofMinutes(5));

    assertThat(abandonments()).singleElement().asString().contains(ABANDONED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"finished", "unfinished", "stopped"})
  void formerHolderReportsATickThatNobodyTakesOverUnlessItHasStopped(String outcome) {
    Singleton first = hourly("a").startAsync(this::fail);
    time.advance(ofMinutes(30));
    var _ = first.stepDown(ofHours(2));
    if (outcome.equals("finished")) {
      hourly("b").startAsync(context -> completedStage(null));
    } else if (outcome.equals("stopped")) {
      first.close();
    }
    time.advance(ofMinutes(40));

    assertThat(abandonments()).hasSize(outcome.equals("unfinished") ? 1 : 0);
  }

  @Test
  void successorReportsATickThatClosedDuringTheFailover() {
    hourly("a").startAsync(this::fail);
    time.advance(ofSeconds(3598));
    start(hourly("b"));
    cluster.crash("a");
    time.advance(ttl.multipliedBy(2));

    assertThat(abandonments()).singleElement().asString().contains(ABANDONED, "no instance");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void attemptThatOutlastsItsTickGoesOnAndIsTheLast(boolean succeeds) {
    SingletonStatistics statistics = start(hourly("a")).statistics();
    time.advance(ofMinutes(61));
    assertAttemptsOfFirstTick(1);
    assertThat(statistics.failing()).isTrue();
    assertThat(log.messages()).singleElement().asString().contains(ABANDONED, "still running");
    assertThat(job.last().context.checkAlive()).isTrue();

    if (succeeds) {
      job.last().end();
    } else {
      job.last().ended.completeExceptionally(new IOException("no database"));
    }
    time.runDue();
    assertThat(job.last().context.tickTime()).isEqualTo(Instant.EPOCH.plus(ofHours(1)));
    assertThat(abandonments()).hasSize(1);
  }

  @Test
  void holderReportsATickThatClosesWhileItsAttemptIgnoresAStop() {
    assertThat(start(hourly("a")).stop()).isNotDone();
    time.advance(ofMinutes(61));

    assertThat(abandonments()).singleElement().asString().contains(ABANDONED, "still running");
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
    assertThat(log.messages()).singleElement().asString().contains("cannot record", "no quorum");

    claims.onAcquire = TimedLease::acquire;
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
    claims.onAcquire = (lease, duration) -> new CompletableFuture<>();
    job.last().end();
    cluster.crash("a");
    time.advance(ttl.multipliedBy(2));

    assertAttemptsOfFirstTick(2);
  }

  @Test
  void nextGrantOfTheSameNodeRecordsTheTickInsteadOfRepeatingIt() {
    start(hourly("a"));
    failRecords();
    job.last().end();
    cluster.disconnect("a");
    time.advance(ofMinutes(1));
    claims.onAcquire = TimedLease::acquire;
    cluster.reconnect("a");
    time.advance(ofMinutes(1));
    start(hourly("b"));
    cluster.crash("a");
    time.advance(ofMinutes(1));

    assertAttemptsOfFirstTick(1);
  }

  @Test
  void noAttemptStartsWhileTheRecordCannotBeRead() {
    LeaseProvider node = cluster.node("a");
    LeaseInspector failing =
        proxy(
            LeaseInspector.class,
            (self, method, arguments) -> failedStage(new LeaseUnavailableException("no quorum")));
    LeaseProvider provider =
        withInspector(
            node, () -> time.nanos() < ofSeconds(10).toNanos() ? failing : node.inspector());
    Singleton singleton = start(on(provider, "a").every(ofHours(1)).atLeastOnce());
    time.advance(ofSeconds(9));
    assertThat(job.started()).isZero();
    assertThat(singleton.statistics().failing()).isTrue();
    assertThat(log.messages()).singleElement().asString().contains("cannot read", "no quorum");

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
  void tickRunsIfANodeWithoutTheOptionGivesItsClaimBack() {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    InterceptedClaims slow = new InterceptedClaims();
    slow.onAcquire = (lease, duration) -> lease.acquire(duration).thenCompose(granted -> response);
    start(on(slow.on(cluster.node("a")), "a").every(ofHours(1)));
    Singleton second = start(hourly("b"));
    cluster.pause("a");
    time.advance(ofMinutes(1));
    assertThat(second.fencingToken()).isPresent();
    assertThat(job.started()).isZero();

    cluster.resume("a");
    response.complete(true);
    time.advance(ofMinutes(5));
    assertAttemptsOfFirstTick(1);
  }

  @Test
  void holderRepeatsNoTickWhoseShorterClaimItHasSeen() {
    ttl = ofMinutes(5);
    Singleton first = start(builder("a").daily(LocalTime.MIDNIGHT, UTC));
    start(atLeastOnce("b").daily(LocalTime.MIDNIGHT, UTC));
    job.last().end();
    first.close();
    time.advance(ofHours(23));

    assertAttemptsOfFirstTick(1);
    assertThat(log.messages()).isEmpty();
  }

  /** Without the option, a job lists the claims once, and then only claims each tick. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachTickTakesOneWriteAndOnlyTheOptionAddsARead(boolean option) {
    List<String> requests = new ArrayList<>();
    LeaseProvider node = cluster.node("a");
    LeaseInspector inspector = recording(LeaseInspector.class, node.inspector(), requests);
    LeaseProvider provider =
        proxy(
            LeaseProvider.class,
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "inspector" -> inspector;
                  case "timedLease" ->
                      node.timedLease((String) arguments[0], (String) arguments[1])
                          .map(lease -> recording(TimedLease.class, lease, requests));
                  default -> method.invoke(node, arguments);
                });
    Singleton.Builder builder = on(provider, "a").every(ofMinutes(1));
    Singleton singleton =
        (option ? builder.atLeastOnce() : builder).startAsync(context -> completedStage(null));
    time.advance(ofMinutes(3).minus(ofMillis(1)));
    singleton.close();

    assertThat(String.join(" ", requests))
        .isEqualTo("listPrefix" + (option ? " find acquire" : " acquire").repeat(3));
  }

  @Test
  void optionNeedsAScheduleAndAnInspector() {
    assertThatIllegalStateException()
        .isThrownBy(() -> atLeastOnce("a").buildAsync(job))
        .withMessageContaining("atLeastOnce needs a schedule");
    LeaseProvider blind =
        withInspector(
            cluster.node("a"),
            () -> {
              throw new UnsupportedOperationException();
            });
    assertThatIllegalArgumentException()
        .isThrownBy(() -> on(blind, "a").every(ofHours(1)).atLeastOnce().buildAsync(job))
        .withMessageContaining("atLeastOnce needs an inspector");
  }

  private static LeaseProvider withInspector(LeaseProvider node, Supplier<LeaseInspector> other) {
    return proxy(
        LeaseProvider.class,
        (self, method, arguments) ->
            method.getName().equals("inspector") ? other.get() : method.invoke(node, arguments));
  }

  private static <T> T recording(Class<T> type, T target, List<String> calls) {
    return proxy(
        type,
        (self, method, arguments) -> {
          calls.add(method.getName());
          return method.invoke(target, arguments);
        });
  }
}
