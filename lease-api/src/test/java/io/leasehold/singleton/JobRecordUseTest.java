package io.leasehold.singleton;

import static io.leasehold.testing.Proxies.proxy;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import io.leasehold.internal.job.JobRecord;
import io.leasehold.internal.job.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a job reads and saves its record, and follows requests. */
final class JobRecordUseTest extends DeployedJobBase {

  private static final String SAVE = "Checkpoint.saveAsync";

  private final InterceptedStore store = new InterceptedStore();

  @Override
  LeaseProvider provider(String node) {
    return store.on(cluster.node(node));
  }

  private Optional<String> stored(String lease) {
    return cluster
        .node("operator")
        .inspector()
        .findCheckpoint(lease)
        .toCompletableFuture()
        .join()
        .map(SavedCheckpoint::text);
  }

  private JobRecord record() {
    return stored(name).flatMap(JobRecord::parse).orElseThrow();
  }

  private void write(String lease, String text) {
    Lease handle = cluster.node("operator").lease(LeaseSettings.of(lease, "operator", ttl));
    assertThat(handle.acquire()).isCompletedWithValue(true);
    handle.checkpoint(handle.fencingToken().orElseThrow()).save(text);
    assertThat(handle.release()).isCompleted();
    time.runDue();
  }

  private void request(JobRequest request) {
    write(JobRequest.leaseOf(name), request.text());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tickTakesTwoSavesAndNoRead(boolean atLeastOnce) {
    deploy("a", atLeastOnce, HOURLY);
    store.calls.clear();
    time.advance(ofHours(2));
    assertThat(store.calls)
        .filteredOn(it -> !it.startsWith("Lease."))
        .containsExactly(SAVE, SAVE, SAVE, SAVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoredRecordRunsOldTicksOnlyWithAtLeastOnce(boolean atLeastOnce) {
    Singleton first = deploy("a", atLeastOnce, HOURLY);
    String backup = stored(name).orElseThrow();
    time.advance(ofMinutes(130));
    first.close();
    write(name, backup);
    request(new JobRequest.Run(Instant.EPOCH));
    store.restored.addAll(List.of(name, JobRequest.leaseOf(name)));
    ticks.clear();
    deploy("b", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(60L, 120L, 180L) : List.of(180L));
    assertThat(logged("skipped 2 ticks")).hasSize(atLeastOnce ? 0 : 1);
    assertThat(stored(JobRequest.leaseOf(name))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tickStartsOnlyOnceItsSaveIsConfirmed(boolean atLeastOnce) {
    SingletonStatistics statistics = deploy("a", atLeastOnce, HOURLY).statistics();
    store.replace(
        SAVE,
        save ->
            save.get().thenCompose(_ -> failedStage(new LeaseIndeterminateException("timeout"))));
    time.advance(ofMinutes(61));
    assertThat(ticks).containsExactly(0L);
    assertThat(statistics.failing()).isTrue();
    store.heal();
    time.advance(ofSeconds(5));
    assertThat(ticks).containsExactly(0L, 60L);
    assertThat(statistics.failing()).isFalse();
    assertThat(log.onlyMessage()).contains("cannot save its record");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT1M"})
  void stopTakesBackAnUnusedStart(Duration grace) {
    Singleton first = deploy("a", false, it -> it.every(ofHours(1)).shutdownGrace(grace));
    deploy("b", false, HOURLY);
    store.replace(SAVE, call -> call.get().thenCombine(after(ofSeconds(1)), (result, _) -> result));
    time.advance(ofHours(1));
    CompletionStage<Void> stopped = first.stop();
    time.advance(ofSeconds(5));
    assertThat(stopped).isCompleted();
    assertThat(nodes).containsExactly("a", "b");
    assertThat(log.messages()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void endThatAnOutageKeptFromTheStoreIsSavedByTheNextGrant(boolean atLeastOnce) {
    task = _ -> after(ofSeconds(1));
    deploy("a", atLeastOnce, HOURLY);
    store.replace(SAVE, _ -> failedStage(new LeaseUnavailableException("no quorum")));
    cluster.disconnect("a");
    time.advance(ofMinutes(15));
    store.heal();
    cluster.reconnect("a");
    time.advance(ofMinutes(15));
    assertThat(ticks).containsExactly(0L);
    assertThat(record().lastSuccess()).isEqualTo(Instant.ofEpochSecond(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void latenessBoundsBothModes(boolean atLeastOnce) {
    UnaryOperator<Singleton.Builder> bounded =
        it -> it.every(ofHours(1)).maxLateness(ofMinutes(10));
    deploy("a", atLeastOnce, bounded).close();
    time.advance(ofMinutes(71));
    Singleton second = deploy("b", atLeastOnce, bounded);
    assertThat(second.statistics().failing()).isTrue();
    assertThat(second.statistics().missedTicks()).isOne();
    assertThat(second.statistics().abandonedTicks()).isEqualTo(atLeastOnce ? 1 : 0);
    assertThat(second.statistics().skippedTicks()).isEqualTo(atLeastOnce ? 0 : 1);
    second.close();
    time.advance(ofMinutes(59));
    deploy("c", atLeastOnce, bounded);
    assertThat(ticks).containsExactly(0L, 120L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestedRunWaitsForTheRunningTickAndIsDeleted(boolean atLeastOnce) {
    task = _ -> after(ofMinutes(5));
    deploy("a", atLeastOnce, HOURLY);
    request(new JobRequest.Run(Instant.EPOCH));
    assertThat(ticks).containsExactly(0L);
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 0L, 60L);
    assertThat(stored(JobRequest.leaseOf(name))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestedTickThatIsStillOwedRunsOnce(boolean atLeastOnce) {
    deploy("a", atLeastOnce, HOURLY).close();
    time.advance(ofMinutes(70));
    request(new JobRequest.Run(Instant.ofEpochSecond(3_600)));
    deploy("b", atLeastOnce, HOURLY);
    assertThat(ticks).containsExactly(0L, 60L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void skipEndsATickThatCannotSucceed(boolean atLeastOnce) {
    task = _ -> ticks.getLast() == 0 ? fail() : completedStage(null);
    SingletonStatistics statistics = deploy("a", atLeastOnce, HOURLY).statistics();
    time.advance(ofMinutes(30));
    assertThat(record().last().error()).isEqualTo("java.io.IOException");
    request(new JobRequest.Skip(Instant.EPOCH));
    assertThat(statistics.failing()).isFalse();
    ticks.clear();
    time.advance(ofMinutes(30));
    assertThat(ticks).containsExactly(60L);
  }

  @Test
  void unknownRecordIsKeptUntilAnOperatorRemovesIt() {
    write(name, JobRecord.TAG + "2");
    SingletonStatistics statistics = deploy("a", false, HOURLY).statistics();
    time.advance(ofMinutes(90));
    assertThat(stored(name)).hasValue(JobRecord.TAG + "2");
    assertThat(statistics.failing()).isTrue();
    request(new JobRequest.Remove(false));
    time.advance(ofMinutes(30));
    assertThat(ticks).containsExactly(120L);
    assertThat(statistics.failing()).isFalse();
  }

  @Test
  void taskThatReplacesAJobFailsUntilTheRecordIsRemoved() {
    deploy("a", false, HOURLY).close();
    List<Optional<SavedCheckpoint>> positions = new ArrayList<>();
    Singleton replacement =
        builder("a")
            .startAsync(context -> {
              positions.add(context.checkpoint().read());
              return after(ofSeconds(1));
            });
    time.advance(ofSeconds(30));
    assertThat(positions).isEmpty();
    assertThat(replacement.statistics().failing()).isTrue();
    assertThat(log.allLines())
        .anySatisfy(line -> assertThat(line.getThrown()).hasMessageContaining("jobs remove"));

    assertThat(replacement.stop()).isCompleted();
    assertThat(Jobs.of(cluster.node("operator"), this::now).remove(name)).isCompleted();
    replacement.start();

    assertThat(positions).containsExactly(Optional.empty());
  }

  @Test
  void requestedRetryOutlivesACrashAndItsMaxLateness() {
    UnaryOperator<Singleton.Builder> bounded =
        it -> it.every(ofHours(24)).maxLateness(ofMinutes(30));
    task = _ -> fail();
    deploy("a", true, bounded);
    time.advance(ofMinutes(20));
    AtomicBoolean acknowledged = new AtomicBoolean();
    store.replace(
        SAVE,
        save ->
            acknowledged.getAndSet(true)
                ? failedStage(new LeaseUnavailableException("no quorum"))
                : save.get());
    request(new JobRequest.Run(Instant.EPOCH));
    cluster.crash("a");
    store.heal();
    time.advance(ofHours(1));
    task = _ -> completedStage(null);

    deploy("b", true, bounded);

    assertThat(nodes).containsOnlyOnce("b");
    assertThat(record().last().outcome()).isEqualTo(JobRecord.Outcome.SUCCEEDED);
  }

  @Test
  void attemptThatEndsDuringAListingIsNoCrash() {
    task = _ -> after(ofSeconds(1));
    var _ = deploy("a", false, HOURLY).stop();
    store.replace(
        "LeaseInspector.listPrefix",
        list -> after(ofSeconds(2)).minimalCompletionStage().thenCompose(_ -> list.get()));

    var listed = Jobs.of(provider("operator"), this::now).list(name).toCompletableFuture();
    time.advance(ofSeconds(2));

    assertThat(listed.getNow(List.of()))
        .extracting(it -> it.last().orElseThrow().outcome())
        .containsExactly(JobInfo.Outcome.SUCCEEDED);
  }

  @Test
  void lastInstanceThatRetiresDeletesTheRecord() {
    Singleton first = deploy("a", false, HOURLY);
    Singleton second = deploy("b", false, HOURLY);
    CompletionStage<Boolean> deleted = first.retire();
    time.advance(ofSeconds(3));
    assertThat(deleted).isCompletedWithValue(false);
    assertThat(stored(name)).isPresent();
    assertThat(second.retire()).isCompletedWithValue(true);
    assertThat(stored(name)).isEmpty();
    assertThat(ticks).containsExactly(0L);
  }

  @Test
  void retiringKeepsTheRecordOfAHolderThatReleasesAfterAFailure() {
    task = _ -> after(ofSeconds(1)).thenCompose(_ -> fail());
    deploy("a", true, HOURLY);
    CompletionStage<Boolean> deleted = deploy("b", true, HOURLY).retire();

    time.advance(ofSeconds(3));

    assertThat(deleted).isCompletedWithValue(false);
    assertThat(ticks).containsExactly(0L, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobThatStartsDuringItsRetirementRepeatsNoTick(boolean afterTheDeletion) {
    Singleton first = deploy("a", false, HOURLY);
    time.advance(Duration.ofMinutes(10));
    store.replace(
        "Checkpoint.deleteAsync",
        delete ->
            afterTheDeletion
                ? delete.get().thenCompose(_ -> after(ofSeconds(1)))
                : after(ofSeconds(1)).thenCompose(_ -> delete.get()));
    CompletionStage<Boolean> deleted = first.retire();

    deploy("b", false, HOURLY);
    time.advance(Duration.ofHours(1));

    assertThat(deleted).isCompletedWithValue(true);
    assertThat(ticks).containsExactly(0L, 60L);
  }

  @Test
  void jobWhoseCalendarThrowsFreesItsTurnForOtherJobs() {
    AtomicBoolean broken = new AtomicBoolean();
    CompletableFuture<Void> catchingUp = new CompletableFuture<>();
    UnaryOperator<ZonedDateTime> calendar =
        from -> {
          if (broken.get()) {
            throw new IllegalStateException("no database");
          }
          return from.truncatedTo(ChronoUnit.HOURS).plusHours(1);
        };
    List<Singleton> tenants =
        IntStream.range(0, 520)
            .mapToObj(i ->
                Singleton.builder(cluster.node("a"), LeaseSettings.of("tenant/" + i, "a", ttl))
                    .timer(time)
                    .atLeastOnce()
                    .calendar(ZoneOffset.UTC, calendar)
                    .startAsync(context ->
                        context.tickTime().getEpochSecond() > 0
                            ? catchingUp
                            : CompletableFuture.completedStage(null)))
            .toList();
    time.advance(ofSeconds(1));
    tenants.forEach(Singleton::stop);
    time.advance(Duration.ofHours(3));
    tenants.forEach(Singleton::start);
    time.advance(ofSeconds(1));

    broken.set(true);
    catchingUp.complete(null);
    deploy("a", false, it -> it.every(ofSeconds(10)));
    time.advance(ofSeconds(30));

    assertThat(ticks).hasSize(3);
  }

  @Test
  void wrapperWithoutACheckpointFailsTheStart() {
    LeaseProvider wrapper =
        proxy(
            LeaseProvider.class,
            (_, method, values) ->
                method.getName().equals("lease")
                    ? proxy(
                        Lease.class,
                        (self, call, arguments) ->
                            java.lang.reflect.InvocationHandler.invokeDefault(
                                self, call, arguments))
                    : method.invoke(cluster.node("a"), values));
    assertThatThrownBy(() ->
            Singleton.builder(wrapper, LeaseSettings.of(name, "a", ttl))
                .every(ofHours(1))
                .startAsync(job))
        .hasMessageContaining("must forward Lease.checkpoint");
  }

  @Test
  void ticksBeyondTheLimitWaitInOrderForAMinuteAtMost() {
    List<Integer> started = new ArrayList<>();
    for (int i = 0; i < 258; i++) {
      int number = i;
      Singleton.builder(cluster.node("a"), LeaseSettings.of(name + i, "a", ttl))
          .timer(time)
          .every(ofHours(1), ofSeconds(Math.max(0, i - 255)))
          .startAsync(_ -> started.add(number) ? new CompletableFuture<>() : null);
    }
    time.advance(ofSeconds(59));
    assertThat(started).hasSize(256);
    time.advance(ofSeconds(1));
    assertThat(started).hasSize(258).endsWith(256, 257);
  }

  /** The daily ticks take four rounds of 8 s. */
  private void deployDailyJobsBeyondTheLimit() {
    for (int i = 0; i < 1_000; i++) {
      Singleton.builder(cluster.node("a"), LeaseSettings.of(name + i, "a", ttl))
          .timer(time)
          .every(ofHours(24))
          .startAsync(_ -> after(ofSeconds(8)));
    }
    time.runDue();
  }

  @Test
  void frequentJobSkipsNoTickBehindManyDailyOnes() {
    deployDailyJobsBeyondTheLimit();
    deploy("a", false, it -> it.every(ofSeconds(10)));
    time.advance(ofSeconds(59));
    assertThat(ticks).hasSize(6);
  }

  @Test
  void frequentJobSkipsNoTickWhileManyHourlyOnesCatchUp() {
    List<Singleton> hourly =
        IntStream.range(0, 600)
            .mapToObj(i ->
                Singleton.builder(cluster.node("a"), LeaseSettings.of("tenant/" + i, "a", ttl))
                    .timer(time)
                    .every(ofHours(1))
                    .atLeastOnce()
                    .startAsync(_ -> after(ofSeconds(9))))
            .toList();
    time.advance(ofMinutes(1));
    hourly.forEach(Singleton::stop);
    time.advance(ofHours(24));
    hourly.forEach(Singleton::start);
    time.runDue();

    deploy("a", false, it -> it.every(ofSeconds(10)));
    time.advance(ofSeconds(599));

    assertThat(ticks).hasSize(60);
    assertThat(hourly).allMatch(it -> it.statistics().finishedRuns() == 25);
  }

  @Test
  void limitOfTicksHoldsBehindADecoratorThatWrapsTheStopAction() {
    LeaseProvider decorated =
        proxy(
            LeaseProvider.class,
            (_, method, values) ->
                method.getName().equals("beforeClose")
                    ? cluster
                        .node("a")
                        .beforeClose(() -> (CompletionStage<?>) ((Supplier<?>) values[0]).get())
                    : method.invoke(provider("a"), values));
    for (int i = 0; i < 400; i++) {
      Singleton.builder(decorated, LeaseSettings.of(name + i, "a", ttl))
          .timer(time)
          .every(ofHours(1))
          .startAsync(job);
    }

    time.advance(ofSeconds(59));

    assertThat(job.started()).isEqualTo(256);
  }

  @Test
  void tickWithAMaxLatenessStartsBeforeManyWithout() {
    deployDailyJobsBeyondTheLimit();
    deploy("a", false, it -> it.every(ofHours(24)).maxLateness(ofSeconds(10)));
    time.advance(ofSeconds(59));
    assertThat(ticks).hasSize(1);
  }

  @Test
  void frequentJobsThatFillTheLimitDelayADailyTickByTenMinutes() {
    for (int i = 0; i < 600; i++) {
      Singleton.builder(cluster.node("a"), LeaseSettings.of(name + i, "a", ttl))
          .timer(time)
          .every(ofMinutes(1))
          .startAsync(_ -> after(ofSeconds(50)));
    }
    time.runDue();
    deploy("a", false, it -> it.every(ofHours(24)));
    time.advance(ofMinutes(13));
    assertThat(ticks).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recordHasOnlyTheClassesOfAFailureAndTheLogHasItsMessage(boolean atLeastOnce) {
    Exception root = new IllegalStateException("GET /rates?key=s3cret");
    Exception failure = new Exception(new RuntimeException(root));
    task = _ -> failedStage(failure);

    deploy("a", atLeastOnce, it -> it.every(ofHours(1)).maxLateness(ofMinutes(1)));

    assertThat(record().last().error())
        .isEqualTo("java.lang.Exception; caused by java.lang.IllegalStateException");
    assertThat(log.allLines())
        .filteredOn(line -> line.getMessage().contains("its tick of " + Instant.EPOCH))
        .singleElement()
        .satisfies(line -> assertThat(line.getThrown()).isSameAs(failure));
    time.advance(ofMinutes(10));
    assertThat(stored(name).orElseThrow()).doesNotContain("s3cret");
  }

  @Test
  void jobWithoutCheckpointsFailsAndLeavesItsLeaseToOthers() {
    store.upgraded = false;
    Singleton started = deploy("a", false, HOURLY);
    time.advance(ofSeconds(30));

    assertThat(ticks).isEmpty();
    assertThat(started.statistics().failing()).isTrue();
    assertThat(logged("failed; releasing the lease")).isNotEmpty();
    Lease other = cluster.node("b").lease(LeaseSettings.of(name, "b", ttl));
    assertThat(other.acquire()).isCompletedWithValue(true);

    store.upgraded = true;
    assertThat(other.release()).isCompleted();
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(60L);
    assertThat(logged("until the cluster has checkpoints")).hasSize(1);
    assertThat(started.statistics().failing()).isFalse();
  }
}
