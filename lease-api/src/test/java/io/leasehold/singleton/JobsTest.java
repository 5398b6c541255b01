package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.blocking.Stages;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import io.leasehold.internal.job.JobRules;
import io.leasehold.memory.InMemoryCluster;
import io.leasehold.singleton.JobInfo.Outcome;
import io.leasehold.singleton.JobInfo.Request;
import io.leasehold.singleton.JobInfo.Request.Action;
import io.leasehold.singleton.JobInfo.Result;
import io.leasehold.time.VirtualTime;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's view of an hourly job, and requests to it. */
final class JobsTest {

  private final VirtualTime time = new VirtualTime();
  private final InstantSource clock = () -> Instant.EPOCH.plusNanos(time.nanos());
  @AutoClose private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final LeaseProvider operator = cluster.node("operator");
  private final Jobs jobs = Jobs.of(operator, clock);
  private final List<Long> started = new ArrayList<>();

  /** The results of ticks that do not succeed immediately, by their hour. */
  private final Map<Long, CompletableFuture<Void>> results = new HashMap<>();

  private static Instant hour(long number) {
    return Instant.EPOCH.plus(ofHours(number));
  }

  private Singleton start(String node, UnaryOperator<Singleton.Builder> options) {
    Singleton job =
        options
            .apply(
                Singleton.builder(cluster.node(node), LeaseSettings.of("bill", node, ofSeconds(10)))
                    .timer(time)
                    .every(ofHours(1)))
            .startAsync(run -> {
              long tick = run.tickTime().getEpochSecond() / 3_600;
              started.add(tick);
              return results.getOrDefault(tick, completedFuture(null));
            });
    time.advance(ofSeconds(1));
    return job;
  }

  private Singleton start(String node) {
    return start(node, it -> it);
  }

  private <T> T await(CompletionStage<T> stage) {
    time.runDue();
    assertThat(stage.toCompletableFuture()).isDone();
    return Stages.join(stage);
  }

  private JobInfo job() {
    return await(jobs.list("bill")).getFirst();
  }

  private List<String> checkpoints() {
    return await(operator.inspector().listCheckpoints("", "", 9)).stream()
        .map(SavedCheckpoint::name)
        .toList();
  }

  private void save(String name, String text) {
    Lease lease = operator.lease(LeaseSettings.of(name, "writer", ofSeconds(10)));
    await(lease.acquire());
    await(lease.checkpoint(lease.fencingToken().orElseThrow()).saveAsync(text));
    await(lease.release());
  }

  private void assertInvalid(CompletionStage<?> request, String message) {
    assertThatThrownBy(() -> await(request))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void listShowsAFailureAndTheBacklogWhileNoInstanceRuns() {
    results.put(1L, failedFuture(new IOException("no route\nsecond line")));
    Singleton job = start("a");
    time.advance(ofMinutes(70));
    assertThat(job().holder()).map(LeaseStatus::owner).contains("a");
    await(job.shutdown());
    time.advance(ofHours(2).minusSeconds(1));

    JobInfo info = job();
    assertThat(info.holder()).isEmpty();
    assertThat(info.last())
        .contains(new Result(hour(1), Outcome.FAILED, hour(1), "a", "java.io.IOException"));
    assertThat(info.failing()).isTrue();
    assertThat(info.failedTick()).contains(hour(1));
    assertThat(info.lastSuccess()).contains(hour(0));
    assertThat(info.nextTick()).contains(hour(2));
    assertThat(info.behind()).isEqualTo(ofMinutes(70));
  }

  @Test
  void attemptOfADeadHolderIsNotShownAsRunning() {
    results.put(0L, new CompletableFuture<>());
    start("a");
    assertThat(job().runningTick()).contains(hour(0));
    assertThat(job().last()).isEmpty();

    cluster.crash("a");
    time.advance(ofMinutes(1));

    assertThat(job().runningTick()).isEmpty();
    assertThat(job().last()).map(Result::outcome).contains(Outcome.UNKNOWN);
    results.get(0L).complete(null);
  }

  @Test
  void runIsKeptUntilAnInstanceStartsAndRunsOnce() {
    results.put(0L, failedFuture(new IOException("planned")));
    await(start("a").shutdown());
    results.clear();

    assertThat(await(jobs.run("bill"))).isEqualTo(hour(0));
    assertThat(job().request()).contains(new Request(Action.RUN, Optional.of(hour(0))));
    await(start("b").shutdown());
    start("c");

    assertThat(started).containsExactly(0L, 0L);
    assertThat(job().request()).isEmpty();
    assertThat(job().failing()).isFalse();
    assertThat(job().nextTick()).contains(hour(1));
  }

  @Test
  void skipDismissesTheFailedTickAndNotOneThatIsDueDuringADowntime() {
    results.put(0L, failedFuture(new IOException("planned")));
    Singleton instance = start("a", builder -> builder);
    time.advance(ofMinutes(10));
    instance.stop();
    time.advance(ofMinutes(60));

    assertThat(await(jobs.skip("bill"))).isEqualTo(hour(0));
    instance.start();
    time.advance(ofSeconds(1));

    assertThat(started).containsExactly(0L, 1L);
    assertThat(job().failing()).isFalse();
  }

  @Test
  void skipUnblocksTheLaterTicksAndAnEarlierOneCanBeRepeated() {
    results.put(1L, failedFuture(new IOException("planned")));
    start("a", Singleton.Builder::atLeastOnce);
    time.advance(ofMinutes(150));
    started.clear();

    assertThat(await(jobs.skip("bill"))).isEqualTo(hour(1));
    time.advance(ofSeconds(1));
    assertThat(await(jobs.run("bill", hour(0)))).isEqualTo(hour(0));
    time.advance(ofSeconds(1));

    assertThat(started).containsExactly(2L, 0L);
    assertThat(job().failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runOfAFailingTickOnlyHurriesItsRetry(boolean retrySucceeds) {
    results.put(0L, failedFuture(new IOException("planned")));
    start("a", Singleton.Builder::atLeastOnce);
    time.advance(ofMinutes(20));
    CompletableFuture<Void> retry = new CompletableFuture<>();
    results.put(0L, retry);
    started.clear();
    time.advance(ofMinutes(5));
    results.clear();

    await(jobs.run("bill"));
    var _ = retrySucceeds ? retry.complete(null) : retry.completeExceptionally(new IOException());
    time.advance(ofSeconds(1));

    assertThat(started).hasSize(retrySucceeds ? 1 : 2);
    assertThat(job().request()).isEmpty();
    assertThat(job().failing()).isFalse();
  }

  @Test
  void runOfAFailingTickThatIsAbandonedMeanwhileIsNotLost() {
    results.put(0L, failedFuture(new IOException("planned")));
    await(start("a", Singleton.Builder::atLeastOnce).shutdown());
    results.clear();
    started.clear();
    await(jobs.run("bill"));
    time.advance(ofMinutes(20));

    start("b", it -> it.atLeastOnce().maxLateness(ofMinutes(10)));

    assertThat(started).containsExactly(0L);
  }

  @Test
  void runOfATickThatIsAbandonedDuringAnotherRequestedRunIsNotLost() {
    results.put(1L, failedFuture(new IOException("planned")));
    start("a", it -> it.atLeastOnce().maxLateness(ofMinutes(30)));
    time.advance(ofMinutes(70));
    CompletableFuture<Void> other = new CompletableFuture<>();
    results.put(0L, other);
    results.remove(1L);
    await(jobs.run("bill", hour(0)));
    await(jobs.run("bill", hour(1)));
    time.advance(ofMinutes(25));
    started.clear();

    other.complete(null);
    time.advance(ofSeconds(1));

    assertThat(started).containsExactly(1L);
  }

  /**
   * Starts an hourly job whose runs take ten minutes, and then throw if the tick is one of these.
   */
  private void startSlowJob(boolean atLeastOnce, LongPredicate fails) {
    Singleton.Builder builder =
        Singleton.builder(cluster.node("a"), LeaseSettings.of("bill", "a", ofMinutes(5)))
            .timer(time)
            .every(ofHours(1));
    var _ =
        (atLeastOnce ? builder.atLeastOnce() : builder)
            .startAsync(run -> {
              long tick = run.tickTime().getEpochSecond() / 3_600;
              started.add(tick);
              CompletableFuture<Void> end = new CompletableFuture<>();
              var _ =
                  time.schedule(
                      ofMinutes(10),
                      fails.test(tick)
                          ? () -> end.completeExceptionally(new IOException("planned"))
                          : () -> end.complete(null));
              return end;
            });
    time.runDue();
  }

  /** Requests each run as soon as the job has no other request. */
  private void repeat(LongStream hours) {
    hours.forEach(tick -> {
      await(jobs.run("bill", hour(tick)));
      for (int minutes = 0; job().request().isPresent(); minutes++) {
        assertThat(minutes).as("the wait of a requested run").isLessThanOrEqualTo(21);
        time.advance(ofMinutes(1));
      }
    });
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false"})
  void dueTickRunsBetweenTwoRequestedRuns(boolean atLeastOnce, boolean requestedRunsFail) {
    time.advance(ofHours(24));
    startSlowJob(atLeastOnce, tick -> requestedRunsFail && tick < 24);
    time.advance(ofMinutes(15));

    repeat(LongStream.range(0, 24));

    assertThat(started)
        .containsExactly(
            24L, 0L, 1L, 2L, 3L, 4L, 25L, 5L, 6L, 7L, 8L, 9L, 26L, 10L, 11L, 12L, 13L, 14L, 27L,
            15L, 16L, 17L, 18L, 19L, 28L, 20L, 21L, 22L, 23L);
  }

  @Test
  void dueTickRunsBetweenTwoRequestedRunsOfTheLatestTick() {
    startSlowJob(false, _ -> false);
    time.advance(ofMinutes(55));

    repeat(LongStream.of(0, 0));

    assertThat(started).containsExactly(0L, 0L, 1L, 0L);
  }

  @Test
  void requestedRunsTakeTurnsWithABacklog() {
    time.advance(ofHours(10));
    await(start("old", Singleton.Builder::atLeastOnce).shutdown());
    time.advance(ofHours(10));
    startSlowJob(true, _ -> false);

    repeat(LongStream.range(0, 3));

    assertThat(started).containsExactly(10L, 11L, 0L, 12L, 1L, 13L, 2L);
  }

  @Test
  void requestedRunWaitsForOneTickOfABacklogThatEndsImmediately() {
    await(start("a", Singleton.Builder::atLeastOnce).shutdown());
    await(jobs.run("bill"));
    time.advance(ofHours(3));

    start("b", Singleton.Builder::atLeastOnce);

    assertThat(started).containsExactly(0L, 1L, 0L, 2L, 3L);
  }

  @Test
  void requestedRunsTakeTurnsWithRetries() {
    time.advance(ofHours(10));
    startSlowJob(true, tick -> tick == 10);

    repeat(LongStream.range(0, 3));

    assertThat(started).containsExactly(10L, 0L, 10L, 1L, 10L, 2L);
  }

  @Test
  void requestedRunDoesNotWaitForTheDelayOfARetry() {
    results.put(1L, failedFuture(new IOException("planned")));
    start("a", Singleton.Builder::atLeastOnce);
    time.advance(ofMinutes(150));
    started.clear();

    await(jobs.run("bill", hour(0)));
    await(jobs.run("bill", hour(0)));

    assertThat(started).containsExactly(0L, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runThatIsRequestedDuringItsTicksFirstAttemptFollowsItOnce(boolean atLeastOnce) {
    startSlowJob(atLeastOnce, _ -> started.size() == 1);

    await(jobs.run("bill"));
    time.advance(ofMinutes(59));

    assertThat(started).containsExactly(0L, 0L);
    assertThat(job().failing()).isFalse();
  }

  @Test
  void runThatIsRequestedAgainWhileItWaitsRunsOnce() {
    time.advance(ofHours(1));
    startSlowJob(false, _ -> false);

    await(jobs.run("bill", hour(0)));
    await(jobs.run("bill", hour(0)));
    time.advance(ofMinutes(59));

    assertThat(started).containsExactly(1L, 0L);
    assertThat(job().request()).isEmpty();
  }

  @Test
  void timeForWhichTheCalendarThrowsIsRefused() {
    time.advance(ofHours(100));
    Singleton job =
        Singleton.builder(cluster.node("a"), LeaseSettings.of("bill", "a", ofMinutes(10)))
            .timer(time)
            .calendar(
                ZoneOffset.UTC,
                from -> {
                  if (from.toInstant().isBefore(hour(99))) {
                    throw new IllegalStateException("no table of holidays");
                  }
                  return from.truncatedTo(ChronoUnit.HOURS).plusHours(1);
                })
            .startAsync(
                run -> completedFuture(started.add(run.tickTime().getEpochSecond() / 3_600)));
    time.advance(ofSeconds(1));

    await(jobs.run("bill", hour(1)));
    assertThat(job().refusedTick()).contains(hour(1));
    assertThat(job.statistics().failing()).isFalse();
    time.advance(ofHours(1));
    assertThat(started).containsExactly(100L, 101L);
  }

  @Test
  void timeThatIsNoTickIsRefusedUntilTheNextRequest() {
    start("a");
    time.advance(ofHours(1));
    Instant mistyped = hour(0).plus(ofMinutes(30));

    for (int i = 0; i < 2; i++) {
      await(jobs.run("bill", mistyped));
      time.advance(ofHours(1));
      assertThat(job().refusedTick()).contains(mistyped);
    }
    assertThat(started).containsExactly(0L, 1L, 2L, 3L);
    assertThat(job().request()).isEmpty();

    await(jobs.run("bill", hour(1)));
    assertThat(started).endsWith(1L);
    assertThat(job().refusedTick()).isEmpty();
  }

  @Test
  void tickOfAnEarlierScheduleThatTheRecordNamedAtTheRequestIsRepeated() {
    await(start("a").shutdown());
    CompletableFuture<Void> running = new CompletableFuture<>();
    results.put(1L, running);
    start("b", it -> it.every(ofHours(2), ofHours(1)));
    time.advance(ofHours(1));

    await(jobs.run("bill", hour(0)));
    running.complete(null);
    time.advance(ofSeconds(1));

    assertThat(started).containsExactly(0L, 1L, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordOfAClockThatWasTwoHoursAheadIsKeptSoThatNoTickRepeats(boolean held) {
    await(start("a", it -> it.clock(InstantSource.offset(clock, ofHours(2)))).shutdown());
    if (held) {
      start("b");
    }

    assertInvalid(jobs.remove("bill"), "until 1970-01-01T02:00:00Z, which is 1h59m5");
    start("c");
    time.advance(ofHours(3));

    assertThat(started).containsExactly(2L, 3L);
    assertThat(job().failing()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordOfAClockThatWasTenYearsAheadIsRemovedByForce(boolean held) {
    await(start("a", it -> it.clock(InstantSource.offset(clock, ofDays(3_650)))).shutdown());
    if (held) {
      start("b");
    }
    time.advance(ofHours(1));

    assertInvalid(jobs.remove("bill"), "--force");
    assertThat(await(jobs.forceRemove("bill")).done()).isEqualTo(!held);
    start("c");
    await(jobs.run("bill", hour(1)));
    time.advance(ofHours(1));

    assertThat(started).containsExactly(87_600L, 1L, 2L);
    assertThat(job().failing()).isFalse();
  }

  @Test
  void removalRepeatsNoTickOnAHolderWhoseClockIsBehind() {
    time.advance(ofHours(2));
    await(start("a").shutdown());
    start("b", it -> it.clock(InstantSource.offset(clock, ofMinutes(-90))));

    await(jobs.remove("bill"));
    time.advance(ofMinutes(150));

    assertThat(started).containsExactly(2L, 3L);
  }

  @Test
  void ofTwoConcurrentRequestsOneIsStoredAndTheOtherRejected() {
    results.put(1L, failedFuture(new IOException("planned")));
    Singleton job = start("a");
    time.advance(ofHours(1));
    await(job.shutdown());

    CompletionStage<Instant> run = jobs.run("bill", hour(0));
    CompletionStage<Instant> skip = jobs.skip("bill");

    assertThat(await(run)).isEqualTo(hour(0));
    assertThatThrownBy(() -> await(skip))
        .isInstanceOf(LeaseUnavailableException.class)
        .hasMessageContaining("pending request to run the tick of 1970-01-01T00:00:00Z");
    assertThat(job().request()).map(Request::action).contains(Action.RUN);
    assertThat(await(operator.inspector().list())).isEmpty();
  }

  @Test
  void badInputStoresNothing() {
    time.advance(ofMinutes(1));
    await(start("a").shutdown());

    assertInvalid(jobs.run("bil"), "job \"bil\" has no record");
    assertInvalid(jobs.skip("bil"), "job \"bil\" has no record");
    assertInvalid(jobs.remove("bil"), "job \"bil\" has no record");
    assertInvalid(jobs.run("bill"), "has had no tick yet");
    assertInvalid(jobs.skip("bill"), "has nothing to skip");
    assertInvalid(jobs.run("bill", hour(1)), "tick 1970-01-01T01:00:00Z is in the future");
    assertInvalid(jobs.run("bill", Instant.MIN), "is before 1970");
    time.advance(ofHours(1));
    assertInvalid(jobs.run("bill", hour(1)), "start the job");
    assertThatThrownBy(() -> jobs.run(" ")).hasMessage("job must not be blank");
    assertThat(checkpoints()).containsExactly("bill");
  }

  @Test
  void removalOfAStoppedJobNamesTheDroppedRequestAndLeavesNothing() {
    await(start("a").shutdown());
    await(jobs.run("bill"));

    assertThat(await(jobs.remove("bill")))
        .isEqualTo(
            new Jobs.Removal(true, Optional.of(new Request(Action.RUN, Optional.of(hour(0))))));
    assertThat(checkpoints()).isEmpty();
  }

  @Test
  void removalOfAHeldJobIsOnlyRequested() {
    results.put(0L, new CompletableFuture<>());
    start("a");

    assertThat(await(jobs.remove("bill"))).isEqualTo(new Jobs.Removal(false, Optional.empty()));
    assertThat(job().request()).map(Request::action).contains(Action.REMOVE);
    results.get(0L).complete(null);
    time.advance(ofSeconds(1));

    assertThat(job().last()).isEmpty();
    assertThat(job().request()).isEmpty();
    assertThat(started).containsExactly(0L);
  }

  @Test
  void unknownRecordIsListedAndCanOnlyBeRemoved() {
    save("bill", JobRecord.TAG + "9 later");

    assertThat(job().known()).isFalse();
    assertInvalid(jobs.run("bill"), "cannot read");
    assertThat(await(jobs.remove("bill")).done()).isTrue();
    assertThat(checkpoints()).isEmpty();
  }

  @Test
  void unknownRequestIsListedAndNotReplaced() {
    await(start("a").shutdown());
    save("bill/request", JobRequest.TAG + "9 later");

    assertThat(job().request()).map(Request::action).contains(Action.UNKNOWN);
    assertThatThrownBy(() -> await(jobs.run("bill"))).hasMessageContaining("later release");
  }

  @Test
  void checkpointsOfOtherWorkAreNeitherListedNorChanged() {
    await(start("a").shutdown());
    save("feed", "position 7");
    save("bill/request", "position 8");

    assertThat(await(jobs.list(""))).map(JobInfo::name).containsExactly("bill");
    assertInvalid(jobs.remove("feed"), "is not a job's record");
    assertInvalid(jobs.run("bill"), "other work uses the checkpoint");
    assertThat(await(jobs.remove("bill")).done()).isTrue();
    assertThat(checkpoints()).containsExactly("bill/request", "feed");
  }

  @Test
  void tenThousandJobsAreListedInTwelveReads() {
    String record =
        new JobRules(it -> it.plusSeconds(1), false, null, "a").create(hour(0), 0).text();
    for (int i = 10_000; i < 20_000; i++) {
      save("tenant/" + i, record);
    }
    save("unrelated", record);
    List<String> reads = new ArrayList<>();
    Object inspector =
        proxy(
            LeaseInspector.class,
            (_, method, values) -> {
              reads.add(method.getName());
              return method.invoke(operator.inspector(), values);
            });
    LeaseProvider counted = proxy(LeaseProvider.class, (_, _, _) -> inspector);

    assertThat(await(Jobs.of(counted).list("tenant/")).stream().map(JobInfo::name))
        .hasSize(10_000)
        .isSorted();
    assertThat(reads).hasSize(12);
  }

  @Test
  void everyStoredOutcomeHasAPublicName() {
    assertThat(Arrays.toString(Outcome.values()))
        .isEqualTo(Arrays.toString(JobRecord.Outcome.values()));
  }
}
