package io.leasehold.singleton;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.Checkpoint;
import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseNotHeldException;
import io.leasehold.LeaseStatus;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.SavedCheckpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checkpoint in a tick of an hourly job. */
final class JobPositionTest extends OperatedJobBase {

  private static final String ACQUIRE = "Lease.acquire";

  private final List<Checkpoint> positions = new ArrayList<>();
  private final List<String> read = new ArrayList<>();

  /** Each attempt runs for five minutes, and leaves its position to the test. */
  private void lendPositions() {
    task =
        run -> {
          positions.add(run.checkpoint());
          return after(ofMinutes(5));
        };
  }

  /** Each attempt appends to the position, and ends. */
  private void append() {
    task =
        run ->
            run.checkpoint()
                .readAsync()
                .thenCompose(saved -> {
                  read.add(saved.map(SavedCheckpoint::text).orElse(""));
                  return run.checkpoint().saveAsync(read.getLast() + "x");
                });
  }

  private List<String> held() {
    return await(operator.inspector().list()).stream().map(LeaseStatus::name).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void positionOutlivesTicksAndInstancesAndItsLeaseDoesNot(boolean atLeastOnce) {
    append();
    Singleton first = deploy("a", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(held()).containsExactly(name);
    await(first.shutdown());
    deploy("b", atLeastOnce, HOURLY);
    time.advance(ofHours(1));
    assertThat(read).containsExactly("", "x", "xx");
  }

  @Test
  void attemptThatMakesNoCallOrOnlyAnInvalidOneTakesNoLease() {
    lendPositions();
    deploy("a", false, HOURLY);
    assertThatThrownBy(() -> positions.getFirst().saveAsync("x".repeat(1_025)))
        .isInstanceOf(InvalidLeaseArgumentException.class);
    assertThat(held()).containsExactly(name);
    assertThat(checkpoints()).containsExactly("");
  }

  @Test
  void attemptThatHasEndedCannotSave() {
    lendPositions();
    deploy("a", false, HOURLY);
    await(positions.getFirst().saveAsync("first"));
    time.advance(ofHours(2));
    for (Checkpoint ended : positions.subList(0, 2)) {
      assertThatThrownBy(() -> await(ended.saveAsync("late")))
          .isInstanceOf(LeaseNotHeldException.class);
    }
    assertThat(stored("/position")).contains("first");
  }

  @Test
  void savesThatTheTaskHasNotAwaitedTakeEffectInOrderBeforeTheEnd() {
    Lease busy = hold("/position");
    task =
        run -> {
          var _ = run.checkpoint().saveAsync("first");
          var _ = run.checkpoint().saveAsync("second");
          return completedStage(null);
        };
    deploy("a", false, HOURLY);
    assertThat(info().runningTick()).isPresent();
    await(busy.release());
    assertThat(stored("/position")).contains("second");
    assertThat(info().lastSuccess()).isPresent();
  }

  @Test
  void manySavesThatWaitForTheLeaseAllTakeEffect() {
    Lease busy = hold("/position");
    task =
        run -> {
          for (int page = 1; page <= 20_000; page++) {
            var _ = run.checkpoint().saveAsync("page " + page);
          }
          return completedStage(null);
        };
    deploy("a", false, HOURLY);
    await(busy.release());

    assertThat(stored("/position")).contains("page 20000");
    assertThat(info().lastSuccess()).isPresent();
  }

  @Test
  void callbackOfACallDoesNotDelayLaterCalls() {
    Lease busy = hold("/position");
    lendPositions();
    deploy("a", false, HOURLY);
    Checkpoint position = positions.getFirst();
    store.replace("Checkpoint.saveAsync", _ -> completedStage(null));
    CompletionStage<Boolean> answeredInCallback =
        position
            .saveAsync("first")
            .thenApply(_ -> position.saveAsync("third").toCompletableFuture().isDone());
    var _ = position.saveAsync("second");
    await(busy.release());

    assertThat(await(answeredInCallback)).isTrue();
  }

  @Test
  void formerHolderThatHasNotNoticedItsLossSavesNothing() {
    lendPositions();
    deploy("a", false, HOURLY);
    // The store has another holder, while the local deadline has not passed.
    Lease other = hold("/other");
    store.replace("LeaseInspector.find", _ -> operator.inspector().find(other.settings().name()));

    assertThatThrownBy(() -> await(positions.getFirst().saveAsync("stale")))
        .isInstanceOf(LeaseNotHeldException.class);
    assertThat(stored("/position")).isEmpty();
    assertThat(held()).doesNotContain(name + "/position");
  }

  @Test
  void revokedRunThatHangsLeavesThePositionToItsSuccessor() {
    lendPositions();
    deploy("a", true, HOURLY);
    await(positions.getFirst().saveAsync("a"));
    append();
    deploy("b", true, HOURLY);
    await(operator.inspector().revoke(name, info().holder().orElseThrow().fencingToken(), "hung"));
    time.advance(ofSeconds(1));

    assertThatThrownBy(() -> await(positions.getFirst().saveAsync("stale")))
        .isInstanceOf(LeaseNotHeldException.class);
    assertThat(stored("/position")).contains("ax");
  }

  @Test
  void failedAcquireFailsOnlyItsCall() {
    lendPositions();
    deploy("a", false, HOURLY);
    store.replace(ACQUIRE, _ -> failedStage(new LeaseUnavailableException("no leader")));
    assertThatThrownBy(() -> await(positions.getFirst().saveAsync("1"))).hasMessage("no leader");
    store.heal();
    await(positions.getFirst().saveAsync("2"));
    assertThat(stored("/position")).contains("2");
  }

  @Test
  void recordOfAnotherJobIsNeitherOverwrittenNorDeleted() {
    write("/position", "leasehold-job 9");
    lendPositions();
    Singleton first = deploy("a", false, HOURLY);
    assertThatThrownBy(() -> await(positions.getFirst().saveAsync("1")))
        .hasMessageContaining("another job's record");
    time.advance(ofMinutes(5));
    await(jobs.removeWithPosition(name, false));
    await(first.retire());
    assertThat(stored("/position")).contains("leasehold-job 9");
  }

  @Test
  void onlyTheLastRetireDeletesThePositionAndThePause() {
    append();
    Singleton first = deploy("a", false, HOURLY);
    Singleton second = deploy("b", false, HOURLY);
    await(jobs.pause(name, "ann"));
    assertThat(await(first.retire())).isFalse();
    assertThat(checkpoints()).containsExactly("", "/pause", "/position");
    assertThat(await(second.retire())).isTrue();
    assertThat(checkpoints()).isEmpty();
  }

  @Test
  void removalDeletesThePositionOnlyOnRequestAndWhileNoAttemptUsesIt() {
    lendPositions();
    Singleton first = deploy("a", false, HOURLY);
    await(positions.getFirst().saveAsync("1"));
    assertThatThrownBy(() -> await(jobs.removeWithPosition(name, false)))
        .hasMessageContaining("an attempt uses it");
    assertThat(checkpoints()).containsExactly("", "/position");

    time.advance(ofMinutes(5));
    await(first.shutdown());
    await(jobs.remove(name));
    assertThat(checkpoints()).containsExactly("/position");
    assertThat(await(jobs.removeWithPosition(name, false)).done()).isTrue();
    assertThat(checkpoints()).isEmpty();
  }
}
