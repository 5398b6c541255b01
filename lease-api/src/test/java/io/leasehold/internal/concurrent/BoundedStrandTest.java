package io.leasehold.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BoundedStrandTest {

  private final Queue<Runnable> overflow = new ArrayDeque<>();
  private final List<Object> ran = new ArrayList<>();

  @Test
  void tasksBeyondTheLimitContinueInOrderOnTheExecutor() {
    Strand strand = runWithLimitOfTwo(4, overflow::add);
    strand.execute(() -> ran.add(5));
    assertThat(ran).containsExactly(1, 2);

    overflow.remove().run();
    assertThat(ran).containsExactly(1, 2, 3, 4);

    overflow.remove().run();
    strand.execute(() -> ran.add(6));
    assertThat(ran).containsExactly(1, 2, 3, 4, 5, 6);
    assertThat(overflow).isEmpty();
  }

  @Test
  void executorIsNotUsedWithinTheLimit() {
    runWithLimitOfTwo(2, overflow::add);

    assertThat(ran).containsExactly(1, 2);
    assertThat(overflow).isEmpty();
  }

  @Test
  void remainingTasksRunOnTheCallerIfTheExecutorRejectsThem() {
    runWithLimitOfTwo(
        5,
        _ -> {
          throw new RejectedExecutionException();
        });

    assertThat(ran).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void tasksDoNotOverlapIfTheExecutorQueuesWorkAndThenThrows() {
    Strand strand =
        runWithLimitOfTwo(
            3,
            task -> {
              overflow.add(task);
              throw new OutOfMemoryError("simulated: no native thread");
            });

    strand.execute(() -> {
      strand.execute(() -> ran.add(5));
      overflow.remove().run();
      ran.add(4);
    });

    assertThat(ran).containsExactly(1, 2, 3, 4, 5);
  }

  @Test
  void limitMustBePositive() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Strand(ran::add, 0, overflow::add))
        .withMessage("tasksPerDrain must be at least 1: 0");
  }

  /** Runs a task that queues the others, so that all belong to one drain. */
  private Strand runWithLimitOfTwo(int tasks, Executor executor) {
    Strand strand = new Strand(ran::add, 2, executor);
    strand.execute(() -> {
      ran.add(1);
      IntStream.rangeClosed(2, tasks).forEach(i -> strand.execute(() -> ran.add(i)));
    });
    return strand;
  }
}
