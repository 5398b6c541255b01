package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which thread completes a call's future, and how blocked callers are woken. */
final class CompletionTest {

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger ended = new AtomicInteger();
  private final Measured<String> measured = new Measured<>();
  private final Completion<String> completion =
      new Completion<>(callbacks::add, () -> {}, ended::incrementAndGet, measured);

  /** Records the outcome of a call. */
  private static final class Measured<T> implements Completion.Measure<T> {

    final Queue<String> outcomes = new ConcurrentLinkedQueue<>();

    @Override
    public void answered(@Nullable T value, @Nullable Throwable failure) {
      outcomes.add(String.valueOf(failure == null ? value : failure.getMessage()));
    }

    @Override
    public void endedByOwner() {
      outcomes.add("by its owner");
    }
  }

  /** How a caller waits. */
  enum Waiting {
    GET {
      @Override
      String forResult(CompletableFuture<String> future) throws Exception {
        return future.get();
      }
    },
    TIMED_GET {
      @Override
      String forResult(CompletableFuture<String> future) throws Exception {
        return future.get(1, TimeUnit.HOURS);
      }
    },
    JOIN {
      @Override
      String forResult(CompletableFuture<String> future) {
        return future.join();
      }
    };

    abstract String forResult(CompletableFuture<String> future) throws Exception;
  }

  @ParameterizedTest
  @EnumSource(Waiting.class)
  void blockedCallerNeedsNoCallbackThread(Waiting waiting) throws Exception {
    FutureTask<String> caller = startBlockedCaller(() -> waiting.forResult(completion));

    completion.answer("yes");

    assertThat(caller.get(10, TimeUnit.SECONDS)).isEqualTo("yes");
    assertThat(callbacks).isEmpty();
    assertThat(ended).hasValue(0);
  }

  @ParameterizedTest
  @EnumSource(Waiting.class)
  void blockedCallerReceivesTheFailure(Waiting waiting) throws Exception {
    FutureTask<String> caller = startBlockedCaller(() -> waiting.forResult(completion));

    completion.fail(new IllegalStateException("injected"));

    assertThatThrownBy(() -> caller.get(10, TimeUnit.SECONDS)).hasRootCauseMessage("injected");
    assertThat(callbacks).isEmpty();
  }

  @Test
  void dependentStagesRunOnlyOnTheCallbackExecutor() throws Exception {
    CompletableFuture<String> stage = completion.thenApply(answer -> answer + "!");
    FutureTask<String> caller = startBlockedCaller(completion::get);

    completion.answer("yes");
    await().atMost(LIMIT).until(() -> !callbacks.isEmpty());
    assertThat(stage).isNotDone();
    callbacks.remove().run();

    assertThat(stage).succeedsWithin(LIMIT).isEqualTo("yes!");
    assertThat(caller.get(10, TimeUnit.SECONDS)).isEqualTo("yes");
  }

  /**
   * A callback on a single-threaded executor would otherwise deadlock, because the completion is
   * queued behind it.
   */
  @ParameterizedTest
  @EnumSource(Waiting.class)
  void callerArrivingAfterTheResponseNeedsNoCallbackThread(Waiting waiting) throws Exception {
    completion.answer("yes");

    FutureTask<String> caller = new FutureTask<>(() -> waiting.forResult(completion));
    new Thread(caller).start();

    assertThat(caller.get(10, TimeUnit.SECONDS)).isEqualTo("yes");
  }

  @Test
  void futureWithoutABlockedCallerCompletesOnTheCallbackExecutor() {
    completion.answer("yes");
    assertThat(completion).isNotDone();

    callbacks.remove().run();

    assertThat(completion).isCompletedWithValue("yes");
  }

  @Test
  void futureStillCompletesAfterCallersTimeOutOrAreInterrupted() throws Exception {
    assertThatThrownBy(() -> completion.get(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    FutureTask<String> caller = new FutureTask<>(completion::get);
    Thread interrupted = new Thread(caller);
    interrupted.start();
    interrupted.interrupt();
    assertThatThrownBy(() -> caller.get(10, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(InterruptedException.class);

    completion.answer("yes");
    callbacks.remove().run();

    assertThat(completion.get(0, TimeUnit.SECONDS)).isEqualTo("yes");
  }

  @Test
  void interruptedJoinKeepsWaitingAndPreservesTheInterruptFlag() throws Exception {
    AtomicBoolean kept = new AtomicBoolean();
    FutureTask<String> caller =
        new FutureTask<>(() -> {
          String answer = completion.join();
          kept.set(Thread.currentThread().isInterrupted());
          return answer;
        });
    Thread thread = new Thread(caller);
    thread.start();
    thread.interrupt();
    await().atMost(LIMIT).until(() -> isParked(thread) && !thread.isInterrupted());

    completion.answer("yes");

    assertThat(caller.get(10, TimeUnit.SECONDS)).isEqualTo("yes");
    assertThat(kept).isTrue();
  }

  @Test
  void responseAfterCancellationIsReportedAsUndelivered() throws Exception {
    FutureTask<String> caller = startBlockedCaller(completion::get);

    assertThat(completion.cancel(true)).isTrue();
    assertThatThrownBy(() -> caller.get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(CancellationException.class);
    assertThat(ended).hasValue(1);

    List<Boolean> delivered = new ArrayList<>();
    completion.answer("yes", delivered::add);
    callbacks.remove().run();
    assertThat(delivered).containsExactly(false);
    assertThat(completion).isCancelled();
  }

  @Test
  void firstOfTwoResponsesWins() {
    List<Boolean> delivered = new ArrayList<>();

    completion.answer("first", delivered::add);
    completion.answer("second", delivered::add);
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }

    assertThat(completion).isCompletedWithValue("first");
    assertThat(delivered).containsExactly(true, false);
  }

  /** The ways in which application code can complete the future. */
  enum Ending {
    COMPLETE {
      @Override
      void end(CompletableFuture<String> future) {
        future.complete("own");
      }
    },
    FAIL {
      @Override
      void end(CompletableFuture<String> future) {
        future.completeExceptionally(new IllegalStateException("own"));
      }
    },
    COMPLETE_ASYNC {
      @Override
      void end(CompletableFuture<String> future) {
        future.completeAsync(() -> "own");
      }
    },
    COMPLETE_ON_TIMEOUT {
      @Override
      void end(CompletableFuture<String> future) {
        future.completeOnTimeout("own", 1, TimeUnit.MILLISECONDS);
      }
    },
    FAIL_ON_TIMEOUT {
      @Override
      void end(CompletableFuture<String> future) {
        future.orTimeout(1, TimeUnit.MILLISECONDS);
      }
    },
    OBTRUDE {
      @Override
      void end(CompletableFuture<String> future) {
        future.obtrudeValue("own");
      }
    };

    abstract void end(CompletableFuture<String> future);
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void blockedCallerIsWokenByEveryKindOfCompletion(Ending ending) throws Exception {
    FutureTask<String> caller = startBlockedCaller(completion::get);

    ending.end(completion);

    await().atMost(LIMIT).until(caller::isDone);
    assertThat(completion).isDone();
    assertThat(ended).hasValue(ending == Ending.OBTRUDE ? 0 : 1);
  }

  @Test
  void responseRacingWithAWaitIsNeverLost() throws Exception {
    List<FutureTask<String>> callers = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      int nanos = i * 100;
      Completion<String> raced =
          new Completion<>(Runnable::run, () -> {}, () -> {}, new Measured<>());
      FutureTask<String> caller =
          new FutureTask<>(() -> {
            try {
              return raced.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
              return raced.get();
            }
          });
      callers.add(caller);
      new Thread(caller).start();
      raced.answer("yes");
    }

    for (FutureTask<String> caller : callers) {
      assertThat(caller.get(10, TimeUnit.SECONDS)).isEqualTo("yes");
    }
  }

  /** Completing the dependent stages must not be left to a caller that is timing out. */
  @Test
  void responseRacingWithATimeoutCompletesDependentStages() throws Exception {
    List<CompletableFuture<String>> stages = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      int nanos = i * 20;
      Completion<String> raced =
          new Completion<>(Runnable::run, () -> {}, () -> {}, new Measured<>());
      stages.add(raced.thenApply(answer -> answer + "!"));
      CountDownLatch begun = new CountDownLatch(1);
      FutureTask<Boolean> caller =
          new FutureTask<>(() -> {
            begun.countDown();
            try {
              return raced.get(nanos, TimeUnit.NANOSECONDS).equals("yes");
            } catch (TimeoutException _) {
              return false;
            }
          });
      new Thread(caller).start();
      begun.await();
      raced.answer("yes");
    }

    for (CompletableFuture<String> stage : stages) {
      assertThat(stage.get(10, TimeUnit.SECONDS)).isEqualTo("yes!");
    }
  }

  /** Starts a call on a new thread, and returns once that thread blocks. */
  private static FutureTask<String> startBlockedCaller(Callable<String> call) {
    FutureTask<String> caller = new FutureTask<>(call);
    Thread thread = new Thread(caller);
    thread.start();
    await().atMost(LIMIT).until(() -> isParked(thread));
    return caller;
  }

  private static boolean isParked(Thread thread) {
    return thread.getState() == Thread.State.WAITING
        || thread.getState() == Thread.State.TIMED_WAITING;
  }

  @Test
  void outcomeIsMeasuredOnce() {
    completion.answer("yes");
    runCallbacks();
    completion.fail(new IllegalStateException("late"));
    completion.cancel(true);
    runCallbacks();
    assertThat(measured.outcomes).containsExactly("yes");

    Measured<String> ofCancelled = new Measured<>();
    Completion<String> cancelled =
        new Completion<>(callbacks::add, () -> {}, () -> {}, ofCancelled);
    cancelled.cancel(true);
    cancelled.answer("too late");
    runCallbacks();
    assertThat(ofCancelled.outcomes).containsExactly("by its owner");
  }

  private void runCallbacks() {
    for (Runnable due = callbacks.poll(); due != null; due = callbacks.poll()) {
      due.run();
    }
  }

  @Test
  void endingADerivedStageEndsOnlyACallForAGrant() {
    Completion<String> grant =
        new Completion<>(callbacks::add, () -> {}, ended::incrementAndGet, measured, true);

    completion.thenRun(() -> {}).cancel(false);
    grant.thenRun(() -> {}).cancel(false);

    assertThat(completion).isNotDone();
    assertThat(grant).isCancelled();
    assertThat(ended).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource
  void blockedCallerKeepsACallForAGrant(Waiting waiting) {
    Completion<String> grant =
        new Completion<>(Runnable::run, () -> {}, ended::incrementAndGet, measured, true);
    var caller = new FutureTask<>(() -> waiting.forResult(grant));
    Thread thread = Thread.ofPlatform().start(caller);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    grant.thenRun(() -> {}).cancel(false);
    grant.answer("granted");

    assertThat(caller).succeedsWithin(LIMIT).isEqualTo("granted");
  }
}
