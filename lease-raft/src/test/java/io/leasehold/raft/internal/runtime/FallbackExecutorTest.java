package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** A user's executor that refuses or is blocked costs nobody a callback. */
final class FallbackExecutorTest {

  private final VirtualTime time = new VirtualTime();
  private final List<Runnable> backlog = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final Executor instead =
      task -> {
        ran.add("instead");
        task.run();
      };

  @Test
  void taskThatIsTakenRunsThere() {
    FallbackExecutor.forCallbacks(Runnable::run, instead, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("task");
  }

  @Test
  void taskThatIsRefusedRunsElsewhere() {
    Executor full =
        task -> {
          throw new RejectedExecutionException("full");
        };

    FallbackExecutor.forCallbacks(full, instead, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("instead", "task");
  }

  @Test
  void taskForWhichThereIsNoThreadRunsElsewhere() {
    Executor exhausted =
        task -> {
          throw new OutOfMemoryError("unable to create native thread");
        };

    FallbackExecutor.forCallbacks(exhausted, instead, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("instead", "task");
  }

  @Test
  void taskThatIsTakenAndRefusedRunsOnce() {
    Executor confused =
        task -> {
          task.run();
          throw new IllegalStateException("after all");
        };

    FallbackExecutor.forCallbacks(confused, Runnable::run, time).execute(() -> ran.add("task"));

    assertThat(ran).containsExactly("task");
  }

  @Test
  void lossHandlerLeavesABacklogThatAdvancesSlowly() {
    Executor losses = FallbackExecutor.forLosses(backlog::add, instead, time);
    losses.execute(() -> ran.add("first"));
    losses.execute(() -> ran.add("second"));
    time.advance(FallbackExecutor.LOSS_WAIT.minusNanos(1));
    backlog.remove(0).run();

    time.advance(Duration.ofNanos(1));
    backlog.remove(0).run();

    assertThat(ran).containsExactly("first", "instead", "second");
  }

  @Test
  void otherTasksLeaveABacklogOnlyWhenItStalls() {
    Executor callbacks = FallbackExecutor.forCallbacks(backlog::add, instead, time);
    for (int i = 0; i < 5; i++) {
      callbacks.execute(() -> ran.add("task"));
    }
    for (int i = 0; i < 4; i++) {
      time.advance(FallbackExecutor.STALL.dividedBy(2));
      backlog.remove(0).run();
    }
    assertThat(ran).containsOnly("task").hasSize(4);

    time.advance(FallbackExecutor.STALL);

    assertThat(ran).hasSize(6).endsWith("instead", "task");
  }

  @Test
  void taskThatThrowsHasRun() {
    FallbackExecutor.forCallbacks(Runnable::run, instead, time)
        .execute(
            () -> {
              ran.add("task");
              throw new AssertionError("a test's");
            });

    assertThat(ran).containsExactly("task");
  }
}
