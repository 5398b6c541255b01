package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job's behaviour through outages, failures and deployments, with and without atLeastOnce. */
final class JobSituationsTest extends DeployedJobBase {

  private static final long FEBRUARY = ofDays(31).toMinutes();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newJobRunsNoTickFromBeforeItsStart(boolean atLeastOnce) {
    time.advance(ofMinutes(50));
    deploy("a", atLeastOnce, it -> it.every(ofDays(1)));
    time.advance(ofDays(1));
    assertThat(ticks).containsExactly(1_440L);
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void latestTickRunsHoweverLate(boolean atLeastOnce) {
    deploy("a", atLeastOnce, monthlyAt(0)).close();
    time.advance(ofDays(31).plusHours(22));
    Singleton second = deploy("b", atLeastOnce, monthlyAt(0));
    assertThat(ticks).containsExactly(0L, FEBRUARY);
    assertThat(second.statistics().failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ticksOfAnOutageAllRunOrAreReportedAsSkipped(boolean atLeastOnce) {
    deploy("a", atLeastOnce, HOURLY).close();
    time.advance(ofMinutes(190));
    deploy("b", atLeastOnce, HOURLY);
    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(0L, 60L, 120L, 180L) : List.of(0L, 180L));
    assertThat(logged("skipped 2 ticks from 1970-01-01T01:00:00Z")).hasSize(atLeastOnce ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failingTickIsTriedOnceOrHoldsBackLaterOnes(boolean atLeastOnce) {
    task = _ -> now().isBefore(origin.plus(ofMinutes(150))) ? fail() : completedStage(null);
    SingletonStatistics statistics = deploy("a", atLeastOnce, HOURLY).statistics();
    time.advance(ofMinutes(149));
    assertThat(statistics.failing()).isTrue();
    assertThat(ticks.stream().distinct())
        .isEqualTo(atLeastOnce ? List.of(0L) : List.of(0L, 60L, 120L));
    time.advance(ofMinutes(31));
    assertThat(ticks).isSorted().endsWith(0L, 60L, 120L, 180L);
    assertThat(statistics.failing()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"false, PT1M, 1", "true, PT5M, 2016", "true, P1D, 7", "true, P30D, 1"})
  void yearWithoutAHolderLeavesABoundedBacklog(boolean atLeastOnce, Duration period, int runs) {
    deploy("a", atLeastOnce, it -> it.every(period)).close();
    origin = origin.plus(ofDays(390));
    SingletonStatistics statistics = deploy("b", atLeastOnce, it -> it.every(period)).statistics();
    assertThat(ticks).hasSize(1 + runs).isSorted().endsWith(ofDays(390).toMinutes());
    assertThat(
            logged(
                (atLeastOnce ? "abandoned " : "skipped ")
                    + (ofDays(390).dividedBy(period) - runs)
                    + " ticks"))
        .hasSize(1);
    time.advance(ofMinutes(9));
    assertThat(statistics.failing()).isEqualTo(atLeastOnce);
    time.advance(ofMinutes(1));
    assertThat(statistics.failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyMinuteOfAWeekendsOutageRuns(boolean instancesAreDown) {
    Instant monday = origin.plus(ofHours(65));
    List<Instant> done = new ArrayList<>();
    task =
        context -> {
          if (now().isBefore(monday)) {
            return fail();
          }
          done.add(context.tickTime());
          return completedStage(null);
        };
    Singleton job = deploy("a", true, it -> it.every(ofMinutes(1)));
    if (instancesAreDown) {
      job.stop();
    }
    time.advance(ofHours(65));
    job.start();
    time.advance(ofMinutes(1));

    assertThat(done.size()).isEqualTo(3_902);
    assertThat(done).isSorted().doesNotHaveDuplicates();
    assertThat(logged("abandoned")).isEmpty();
    assertThat(job.statistics().failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runThatOutlastsItsPeriodIsNoError(boolean atLeastOnce) {
    task = _ -> after(ofMinutes(70));
    deploy("a", atLeastOnce, HOURLY);
    time.advance(ofMinutes(425));
    assertThat(ticks)
        .startsWith(0L, 60L, 120L, 180L, 240L, 300L)
        .endsWith(atLeastOnce ? 360L : 420L);
    assertThat(log.levels()).hasSize(atLeastOnce ? 0 : 1).doesNotContain(Level.SEVERE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longRunThatIsStoppedResumesOnlyWithAtLeastOnce(boolean atLeastOnce) {
    task =
        context -> {
          CompletableFuture<Void> done = after(ofHours(30));
          context.onCancel(() -> done.complete(null));
          return done;
        };
    Singleton first = deploy("a", atLeastOnce, monthlyAt(0));
    Singleton second = deploy("b", atLeastOnce, monthlyAt(0));
    time.advance(ofHours(22));
    first.close();
    time.advance(ofHours(31));
    assertThat(second.statistics().lastSuccess().isPresent()).isEqualTo(atLeastOnce);
    assertThat(second.statistics().failing()).isEqualTo(!atLeastOnce);
    assertThat(log.levels()).doesNotContain(Level.SEVERE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobLeavesAHostOnWhichItFails(boolean atLeastOnce) {
    task = _ -> nodes.getLast().equals("a") ? fail() : completedStage(null);
    List.of("a", "b", "c")
        .forEach(node -> deploy(node, atLeastOnce, it -> it.every(ofHours(1), ofMinutes(1))));
    time.advance(ofHours(24));
    assertThat(nodes).containsOnlyOnce("a").hasSize(atLeastOnce ? 25 : 24);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void singleHolderGetsANewTokenAfterAFailure(boolean atLeastOnce) {
    List<Long> tokens = new ArrayList<>();
    task = context -> tokens.add(context.fencingToken()) ? fail() : null;
    deploy("a", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(tokens).hasSizeGreaterThan(1).doesNotHaveDuplicates();
  }

  @Test
  void delayKeepsGrowingAcrossInstancesWhileOneHoldsTheLease() {
    task = _ -> fail();
    List<Singleton> all = List.of(deploy("a", true, HOURLY), deploy("b", true, HOURLY));
    time.advance(ofMinutes(59));
    assertThat(nodes).contains("a", "b").hasSizeBetween(19, 33);
    assertThat(all)
        .filteredOn(it -> it.fencingToken().isPresent() && it.statistics().failing())
        .hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tickThatKillsItsProcessKillsFew(boolean atLeastOnce) {
    ttl = ofSeconds(10);
    Singleton[] latest = new Singleton[1];
    task =
        _ -> {
          var _ =
              time.schedule(
                  ofMillis(1),
                  () -> {
                    cluster.crash("a");
                    latest[0] = deploy("a", atLeastOnce, it -> it.every(ofDays(2)));
                  });
          return new CompletableFuture<>();
        };
    deploy("a", atLeastOnce, it -> it.every(ofDays(2)));
    time.advance(ofSeconds(15));
    assertThat(ticks).hasSize(atLeastOnce ? 2 : 1);
    time.advance(ofHours(1));
    assertThat(ticks).hasSizeLessThanOrEqualTo(atLeastOnce ? 6 : 1);
    assertThat(latest[0].statistics().failing()).isTrue();
    time.advance(ofHours(23));
    assertThat(ticks.size()).isBetween(atLeastOnce ? 20 : 1, atLeastOnce ? 30 : 1);
    assertThat(logged(atLeastOnce ? "may kill its process" : "may be unfinished")).isNotEmpty();
  }

  @Test
  void jobsThatShareABusyServiceAllFinish() {
    AtomicInteger busy = new AtomicInteger();
    AtomicInteger done = new AtomicInteger();
    for (int i = 0; i < 100; i++) {
      Singleton.builder(cluster.node("a"), LeaseSettings.of(name + i, "a", ttl))
          .timer(time)
          .random(new SplittableRandom(i))
          .every(ofHours(1))
          .atLeastOnce()
          .startAsync(_ -> {
            if (busy.get() == 4) {
              return fail();
            }
            busy.incrementAndGet();
            return after(ofSeconds(1))
                .thenRun(() -> {
                  busy.decrementAndGet();
                  done.incrementAndGet();
                });
          });
    }
    time.advance(ofMinutes(59));
    assertThat(done).hasValue(100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobThatReturnsWithALongerPeriodRepeatsNoTick(boolean atLeastOnce) {
    deploy("a", atLeastOnce, it -> it.every(ofMinutes(5))).close();
    time.advance(ofMinutes(8));
    deploy("b", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 5L, 60L);
  }

  /** The job runs at 03:00 until its stop, and at the new hour from the deployment on. */
  @ParameterizedTest
  @CsvSource({"14, 14, 5, 3", "2, 2, 1, 1", "2, 14, 5, 3", "2, 14, 1, 3", "0, 0, 5, 5"})
  void movedHourBillsEachMonthOnce(int stop, int deployment, int hour, int billedAt) {
    ttl = ofHours(6);
    for (boolean atLeastOnce : List.of(false, true)) {
      Instant january =
          Instant.parse(atLeastOnce ? "2027-01-01T00:00:00Z" : "2026-01-01T00:00:00Z");
      origin = january.minusNanos(time.nanos());
      Singleton first = deploy("a", atLeastOnce, monthlyAt(3));
      time.advance(ofDays(31).plusHours(stop));
      first.close();
      time.advance(ofHours(deployment - stop));
      Singleton second = deploy("b", atLeastOnce, monthlyAt(hour));
      time.advance(ofDays(1));
      long base = january.getEpochSecond() / 60;
      assertThat(ticks).containsExactly(base + 180, base + FEBRUARY + 60L * billedAt);
      assertThat(second.retire()).isCompletedWithValue(true);
      ticks.clear();
    }
  }

  /** The tick of 1 January has run, and the next was due on 1 February. */
  @ParameterizedTest
  @CsvSource({
    "9, '', 9 ticks from 1970-01-02T00:00:00Z to 1970-01-10T00:00:00Z",
    "19, 19, 18 ticks from 1970-01-02T00:00:00Z to 1970-01-19T00:00:00Z",
    "31, 31, '31 ticks from 1970-01-02T00:00:00Z to 1970-02-01T00:00:00Z, except that one'"
  })
  void shorterPeriodRunsAtMostOnePastTickAndNamesThoseItOmits(int day, String run, String omitted) {
    ttl = ofHours(6);
    deploy("a", true, monthlyAt(0)).close();
    ticks.clear();
    time.advance(ofDays(day).plusHours(1));
    deploy("b", true, it -> it.every(ofDays(1)));
    assertThat(log.allLines())
        .map(LogRecord::getMessage)
        .filteredOn(it -> it.contains("has a new schedule"))
        .singleElement()
        .asString()
        .contains("omits " + omitted + ";");
    assertThat(ticks).isEqualTo(run.isEmpty() ? List.of() : List.of(Long.parseLong(run) * 1_440));
  }

  private static UnaryOperator<Singleton.Builder> hourlyWhile(Predicate<ZonedDateTime> known) {
    return it ->
        it.calendar(
            UTC,
            from -> {
              if (!known.test(from)) {
                throw new IllegalStateException("the table of holidays has ended");
              }
              return from.truncatedTo(HOURS).plusHours(1);
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void calendarThatThrowsForTheFollowingTickDelaysOnlyLaterOnes(boolean atLeastOnce) {
    AtomicBoolean fixed = new AtomicBoolean();
    task = _ -> ticks.size() == 2 ? fail() : completedStage(null);
    Singleton job =
        deploy("a", atLeastOnce, hourlyWhile(from -> fixed.get() || from.toEpochSecond() < 3_600));
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 60L);
    time.advance(ofMinutes(130));
    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(0L, 60L, 60L) : List.of(0L, 60L));
    assertThat(job.statistics().failing()).isTrue();

    ticks.clear();
    task = _ -> completedStage(null);
    fixed.set(true);
    time.advance(ofSeconds(1));
    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(120L, 180L) : List.of(180L));
    assertThat(logged("skipped the tick of 1970-01-01T02:00:00Z")).hasSize(atLeastOnce ? 0 : 1);
  }

  @Test
  void scheduleThatReplacesAThrowingCalendarRepeatsNoPeriod() {
    Singleton first = deploy("a", true, hourlyWhile(from -> from.toEpochSecond() < 3_600));
    time.advance(ofMinutes(80));
    first.close();
    deploy("b", true, it -> it.every(ofHours(1), ofMinutes(10)));
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 60L, 130L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tickOfAPausedHolderIsNotReportedAsAbandoned(boolean atLeastOnce) {
    task = _ -> nodes.size() == 1 ? new CompletableFuture<>() : completedStage(null);
    deploy("a", atLeastOnce, HOURLY);
    Singleton second = deploy("b", atLeastOnce, HOURLY);
    time.advance(ofMinutes(52));
    cluster.pause("a");
    time.advance(ofMinutes(20));
    cluster.resume("a");
    time.advance(ofMinutes(5));
    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(0L, 0L, 60L) : List.of(0L, 60L));
    assertThat(logged("abandoned")).isEmpty();
    assertThat(second.statistics().failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wrongClockRepeatsNoTickAndNamesTheRemedy(boolean atLeastOnce) {
    origin = origin.plus(ofHours(3));
    deploy("a", atLeastOnce, HOURLY).close();
    origin = Instant.EPOCH;
    SingletonStatistics statistics = deploy("b", atLeastOnce, HOURLY).statistics();
    assertThat(statistics.failing()).isTrue();
    time.advance(ofHours(4));
    assertThat(ticks).containsExactly(180L, 240L);
    assertThat(logged("leasehold jobs remove")).hasSize(1);
    assertThat(statistics.failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobHoldsNoTimedLeaseAndSoTakesNoSession(boolean atLeastOnce) {
    deploy("a", atLeastOnce, it -> it.every(ofSeconds(5)));
    time.advance(ofSeconds(59));
    assertThat(ticks).hasSize(12);
    assertThat(cluster.node("a").inspector().list().toCompletableFuture().join())
        .extracting(LeaseStatus::name)
        .containsExactly(name);
  }
}
