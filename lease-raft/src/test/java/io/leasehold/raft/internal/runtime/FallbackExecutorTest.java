package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** No callback is lost if the application's executor rejects tasks or is blocked. */
final class FallbackExecutorTest {

  private final VirtualTime time = new VirtualTime();
  private final List<Runnable> backlog = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final Executor fallback =
      task -> {
        ran.add("fallback");
        task.run();
      };

  @Test
  void acceptedTaskRunsOnTheApplicationsExecutor() {
    FallbackExecutor.forCallbacks(Runnable::run, fallback, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("task");
  }

  @Test
  void rejectedTaskRunsOnTheFallback() {
    Executor full =
        _ -> {
          throw new RejectedExecutionException("full");
        };

    FallbackExecutor.forCallbacks(full, fallback, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("fallback", "task");
  }

  @Test
  void taskRunsOnTheFallbackIfThreadCreationFails() {
    Executor exhausted =
        _ -> {
          throw new OutOfMemoryError("unable to create native thread");
        };

    FallbackExecutor.forCallbacks(exhausted, fallback, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("fallback", "task");
  }

  @Test
  void taskRunsOnceIfTheExecutorRunsItAndThenThrows() {
    Executor runsThenThrows =
        task -> {
          task.run();
          throw new IllegalStateException("thrown after running the task");
        };

    FallbackExecutor.forCallbacks(runsThenThrows, Runnable::run, time)
        .execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("task");
  }

  @Test
  void lossHandlerMovesToTheFallbackIfTheExecutorIsSlow() {
    Executor losses = FallbackExecutor.forLosses(backlog::add, fallback, time);
    losses.execute(() -> ran.add("first"));
    losses.execute(() -> ran.add("second"));
    time.advance(FallbackExecutor.LOSS_WAIT.minusNanos(1));
    backlog.removeFirst().run();

    time.advance(Duration.ofNanos(1));
    backlog.removeFirst().run();

    assertThat(ran).containsExactly("first", "fallback", "second");
  }

  @Test
  void lossHandlerMovesToTheFallbackIfTheExecutorBlocksItsCaller() {
    Executor blocking = _ -> time.advance(FallbackExecutor.LOSS_WAIT);

    FallbackExecutor.forLosses(blocking, fallback, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("fallback", "task");
  }

  @Test
  void otherTasksMoveToTheFallbackOnlyIfTheExecutorStalls() {
    Executor callbacks = FallbackExecutor.forCallbacks(backlog::add, fallback, time);
    for (int i = 0; i < 5; i++) {
      callbacks.execute(() -> ran.add("task"));
    }
    for (int i = 0; i < 4; i++) {
      time.advance(FallbackExecutor.STALL.dividedBy(2));
      backlog.removeFirst().run();
    }
    assertThat(ran).containsOnly("task").hasSize(4);

    time.advance(FallbackExecutor.STALL);

    assertThat(ran).hasSize(6).endsWith("fallback", "task");
  }

  @Test
  void discardedTaskMovesToTheFallbackWhileTheExecutorStartsOthers() {
    Executor callbacks = FallbackExecutor.forCallbacks(backlog::add, fallback, time);
    callbacks.execute(() -> ran.add("discarded"));
    backlog.clear();

    for (int i = 0; i < 10; i++) {
      callbacks.execute(() -> {});
      backlog.removeFirst().run();
      time.advance(FallbackExecutor.STALL.dividedBy(10));
    }

    assertThat(ran).containsExactly("fallback", "discarded");
  }

  @Test
  void throwingTaskIsNotRunAgain() {
    FallbackExecutor.forCallbacks(Runnable::run, fallback, time)
        .execute(() -> {
          ran.add("task");
          throw new AssertionError("injected");
        });

    assertThat(ran).containsExactly("task");
  }
}
