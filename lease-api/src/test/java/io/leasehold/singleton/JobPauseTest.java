package io.leasehold.singleton;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseDeniedException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pause of an hourly job. */
final class JobPauseTest extends OperatedJobBase {

  private void pause() {
    assertThat(await(jobs.pause(name, "ann"))).isTrue();
  }

  private void resume() {
    assertThat(await(jobs.resume(name))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runningAttemptFinishesAndNoOtherStartsThroughRestarts(boolean atLeastOnce) {
    task = _ -> after(ofMinutes(30));
    Singleton first = deploy("a", atLeastOnce, HOURLY);
    pause();
    assertThat(info().runningTick()).contains(Instant.EPOCH);
    time.advance(ofHours(2));
    assertThat(info().last().orElseThrow().outcome()).isEqualTo(JobInfo.Outcome.SUCCEEDED);
    await(first.shutdown());
    deploy("b", atLeastOnce, HOURLY);
    SingletonStatistics last = deploy("c", atLeastOnce, HOURLY).statistics();
    assertThat(last.pausedSince()).isEmpty();
    cluster.crash("b");
    time.advance(ofDays(8));

    assertThat(ticks).containsExactly(0L);
    assertThat(info().state()).isEqualTo(JobInfo.State.PAUSED);
    assertThat(info().pause()).contains(new JobInfo.Pause(Instant.EPOCH, "ann"));
    assertThat(info().nextTick()).contains(Instant.EPOCH.plus(ofHours(1)));
    assertThat(last.pausedSince()).contains(Instant.EPOCH);
    assertThat(last.overdue()).isZero();
    assertThat(last.skippedTicks() + last.abandonedTicks()).isZero();
    assertThat(await(jobs.pause(name, "bob"))).isFalse();
    assertThat(info().pause()).map(JobInfo.Pause::by).contains("ann");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resumeRunsTheLatestTickOrWithAtLeastOnceAll(boolean atLeastOnce) {
    SingletonStatistics statistics = deploy("a", atLeastOnce, HOURLY).statistics();
    pause();
    time.advance(ofMinutes(190));
    resume();

    assertThat(ticks).isEqualTo(atLeastOnce ? List.of(0L, 60L, 120L, 180L) : List.of(0L, 180L));
    assertThat(statistics.skippedTicks()).isZero();
    assertThat(log.messages()).isEmpty();
    assertThat(stored("").orElseThrow()).startsWith("leasehold-job 1\n");
    assertThat(await(jobs.resume(name))).isFalse();
  }

  @Test
  void withoutAnInstanceTheOperatorChangesTheRecordAndOnlyLaterTicksAreReported() {
    await(deploy("a", false, HOURLY).shutdown());
    String before = stored("").orElseThrow();
    pause();
    assertThat(stored("").orElseThrow()).startsWith("leasehold-job 2\n");
    time.advance(ofMinutes(190));
    resume();
    assertThat(stored("")).contains(before);

    time.advance(ofHours(1));
    SingletonStatistics statistics = deploy("a", false, HOURLY).statistics();
    assertThat(ticks).containsExactly(0L, 240L);
    assertThat(statistics.skippedTicks()).isOne();
  }

  @Test
  void unconfirmedPauseFailsAndStaysPendingForTheNextHolder() {
    await(deploy("a", false, HOURLY).shutdown());
    Lease deaf = hold("");
    assertThatThrownBy(() -> await(jobs.pause(name, "ann")))
        .isInstanceOf(LeaseIndeterminateException.class)
        .hasMessageContaining("stays pending");
    assertThat(info().pausePending()).isTrue();
    assertThat(info().pause()).isEmpty();

    time.advance(ofHours(2));
    await(deaf.release());
    deploy("a", false, HOURLY);
    assertThat(ticks).containsExactly(0L);
    assertThat(info().pause()).isPresent();
  }

  @Test
  void earlierPauseDoesNotConfirmALaterOneAndAReplacedCallSaysSo() {
    deploy("a", false, HOURLY);
    pause();
    cluster.pause("a");
    CompletionStage<Boolean> resumed = jobs.resume(name);
    time.advance(ofSeconds(1));
    assertThat(info().resumePending()).isTrue();

    assertThatThrownBy(() -> await(jobs.pause(name, "bob"))).hasMessageContaining("not confirmed");
    assertThatThrownBy(() -> await(resumed)).hasMessageContaining("by someone else");
    cluster.resume("a");
  }

  @Test
  void runMakesOneAttemptOfAFailingTickAndSkipStillWorks() {
    task = _ -> fail();
    SingletonStatistics statistics = deploy("a", true, HOURLY).statistics();
    assertThat(info().state()).isEqualTo(JobInfo.State.FAILING);
    pause();
    assertThat(statistics.failing()).isFalse();
    ticks.clear();
    await(jobs.run(name));
    time.advance(ofHours(3));
    assertThat(ticks).containsExactly(0L);

    await(jobs.skip(name));
    assertThat(info().failedTick()).isEmpty();
    assertThat(info().state()).isEqualTo(JobInfo.State.PAUSED);
    assertThat(ticks).containsExactly(0L);
  }

  @Test
  void runThatCrashesIsRepeatedOnlyAtAnotherRequest() {
    deploy("a", true, HOURLY);
    pause();
    task = _ -> new CompletableFuture<>();
    await(jobs.run(name));
    cluster.crash("a");
    deploy("b", true, HOURLY);
    time.advance(ofHours(1));
    assertThat(nodes).containsExactly("a", "a");

    await(jobs.run(name));
    assertThat(nodes).containsExactly("a", "a", "b");
  }

  @Test
  void runRequestedBeforeThePauseWaitsForTheResume() {
    Singleton first = deploy("a", true, HOURLY);
    time.advance(ofHours(1));
    await(first.shutdown());
    await(jobs.run(name, Instant.EPOCH));
    pause();
    deploy("a", true, HOURLY);
    time.advance(ofMinutes(10));
    assertThat(ticks).containsExactly(0L, 60L);
    assertThat(info().request()).isPresent();
    assertThatThrownBy(() -> await(jobs.run(name))).hasMessageContaining("earlier request");

    resume();
    assertThat(ticks).containsExactly(0L, 60L, 0L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pendingRemovalIsHiddenFromRelease16AndKeepsThePause(boolean holderCrashes) {
    ttl = ofSeconds(10);
    task = _ -> after(ofMinutes(5));
    deploy("a", false, HOURLY);
    await(jobs.remove(name));
    if (holderCrashes) {
      cluster.crash("a");
    }
    pause();
    assertThat(stored("/request")).contains("leasehold-job-request 2 remove");

    deploy("b", false, HOURLY);
    time.advance(ofHours(2));
    assertThat(info().last()).isEmpty();
    assertThat(info().state()).isEqualTo(JobInfo.State.PAUSED);
    assertThat(ticks).containsExactly(0L);
  }

  @Test
  void removalOfAPausedJobIsHiddenFromRelease16AndRemovesThePauseOnceNoInstanceRuns() {
    await(deploy("a", false, HOURLY).shutdown());
    pause();
    Lease other = hold("");
    await(jobs.remove(name));
    assertThat(stored("/request")).contains("leasehold-job-request 2 remove");

    await(other.release());
    assertThat(await(jobs.remove(name)).done()).isTrue();
    assertThat(checkpoints()).isEmpty();
  }

  @Test
  void pauseDuringARetirementDoesNotPauseALaterJob() {
    Singleton first = deploy("a", false, HOURLY);
    CompletableFuture<Void> deletion = new CompletableFuture<>();
    store.replace(
        "Checkpoint.deleteAsync",
        call -> deletion.minimalCompletionStage().thenCompose(_ -> call.get()));
    CompletionStage<Boolean> retired = first.retire();
    time.runDue();
    CompletionStage<Boolean> paused = jobs.pause(name, "ann");
    time.runDue();
    deletion.complete(null);

    assertThat(await(retired)).isTrue();
    assertThatThrownBy(() -> await(paused)).hasMessageContaining("by someone else");
    assertThat(checkpoints()).isEmpty();
  }

  @Test
  void pauseAndResumeAfterARestoreRepeatNoTick() {
    Singleton first = deploy("a", false, HOURLY);
    String backup = stored("").orElseThrow();
    time.advance(ofMinutes(70));
    await(first.shutdown());
    write("", backup);
    store.restored.add(name);

    pause();
    assertThatThrownBy(() -> await(jobs.resume(name))).hasMessageContaining("stays pending");
    pause();
    CompletionStage<Boolean> resumed = jobs.resume(name);
    assertThatThrownBy(() -> await(resumed)).hasMessageContaining("since a restore");
    deploy("b", false, HOURLY);
    time.advance(ofHours(1));
    assertThat(ticks).containsExactly(0L, 60L, 120L);
  }

  @Test
  void badInputChangesNothing() {
    deploy("a", false, HOURLY);
    assertThatThrownBy(() -> await(jobs.pause(name + "x", "ann")))
        .isInstanceOf(InvalidLeaseArgumentException.class)
        .hasMessageContaining("has no record");
    assertThatThrownBy(() -> await(jobs.resumeAll("other"))).hasMessageContaining("matches no job");
    assertThatThrownBy(() -> jobs.pause(name, " ")).hasMessageContaining("by must not be blank");
    assertThat(await(jobs.resume(name))).isFalse();
    store.replace("Checkpoint.saveAsync", _ -> failedStage(new LeaseDeniedException("no right")));
    assertThatThrownBy(() -> await(jobs.pauseAll(name, "ann"))).hasMessage("no right");
    store.heal();
    assertThat(checkpoints()).containsExactly("");

    write("/pause", "17");
    assertThatThrownBy(() -> await(jobs.pause(name, "ann"))).hasMessageContaining("other work");
    assertThat(stored("/pause")).contains("17");
    assertThat(info().state()).isEqualTo(JobInfo.State.IDLE);
  }

  @Test
  void prefixChangesTheExistingJobsAndNamesThoseThatFail() {
    List<String> names = IntStream.range(1_000, 1_600).mapToObj(it -> name + "/" + it).toList();
    List<Singleton> started = names.stream().map(this::startNamed).toList();
    startNamed(name);
    time.runDue();
    await(started.get(0).shutdown());
    await(started.get(1).shutdown());
    hold("/1001");
    write("/later", "leasehold-job 9");
    await(jobs.pause(names.get(2), "bob"));

    Jobs.Changes paused = await(jobs.pauseAll(name + "/", "ann"));
    assertThat(paused.changed()).hasSize(598).contains(names.getFirst());
    assertThat(paused.unchanged()).containsExactly(names.get(2));
    assertThat(paused.failed()).containsOnlyKeys(name + "/1001", name + "/later");
    nodes.clear();
    time.advance(ofHours(1));
    assertThat(nodes).containsExactly(name);

    assertThat(await(jobs.resumeAll(name + "/1")).changed()).isEqualTo(names);
    assertThat(nodes).hasSize(599);
  }

  private Singleton startNamed(String other) {
    return Singleton.builder(cluster.node("a"), LeaseSettings.of(other, "a", ttl))
        .timer(time)
        .every(ofHours(1))
        .startAsync(_ -> completedStage(nodes.add(other)));
  }
}
