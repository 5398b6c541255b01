package io.leasehold.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tasks run one at a time and in order, even if some throw. */
final class StrandTest {

  private final Strand strand = new Strand();
  private final List<String> ran = new ArrayList<>();

  @Test
  void nestedTaskRunsAfterTheTaskThatSubmittedIt() {
    strand.execute(() -> {
      strand.execute(() -> ran.add("inner"));
      ran.add("outer");
    });

    assertThat(ran).containsExactly("outer", "inner");
  }

  @Test
  void exceptionOrErrorInATaskDoesNotStopLaterTasks() {
    strand.execute(() -> {
      throw new IllegalStateException("injected");
    });
    strand.execute(() -> {
      throw new OutOfMemoryError("injected");
    });
    strand.execute(() -> ran.add("next"));

    assertThat(ran).containsExactly("next");
  }

  @Test
  void laterTasksRunIfTheFailureHandlerRethrowsAnError() {
    Error shared = new OutOfMemoryError("the JVM reuses one instance when the heap is full");
    Strand failing =
        new Strand(_ -> {
          throw shared;
        });

    failing.execute(() -> {
      throw shared;
    });
    failing.execute(() -> ran.add("next"));

    assertThat(ran).containsExactly("next");
  }

  @Test
  void stackOverflowAtAnyDepthDoesNotLeaveTheStrandClaimed() {
    Strand silent = new Strand(_ -> {});
    for (int i = 0; i < 100; i++) {
      silent.add(() -> descend(50));
    }
    assertThatThrownBy(() -> recurse(silent::runOne)).isInstanceOf(StackOverflowError.class);

    silent.execute(() -> ran.add("next"));

    assertThat(ran).containsExactly("next");
  }

  @Test
  void threadWithANearlyFullStackLeavesItsTasksToTheExecutor() {
    List<Throwable> failures = new ArrayList<>();
    List<Runnable> requests = new ArrayList<>();
    Strand limited = new Strand(failures::add, Integer.MAX_VALUE, requests::add);

    Runnable task = () -> descend(50);
    assertThatThrownBy(() -> recurse(() -> limited.execute(task)))
        .isInstanceOf(StackOverflowError.class);

    assertThat(failures).isEmpty();
    assertThat(requests).hasSize(1);
  }

  @SuppressWarnings("InfiniteRecursion") // the fault under test
  private static void recurse(Runnable call) {
    try {
      recurse(call);
    } finally {
      call.run();
    }
  }

  private static void descend(int calls) {
    if (calls > 0) {
      descend(calls - 1);
    }
  }

  @Test
  void taskFailureIsPassedToTheHandler() {
    List<Throwable> failures = new ArrayList<>();
    Strand reporting =
        new Strand(failure -> {
          failures.add(failure);
          throw new IllegalStateException("injected handler failure");
        });
    IllegalStateException thrown = new IllegalStateException("injected");

    reporting.execute(() -> {
      throw thrown;
    });
    reporting.execute(() -> ran.add("next"));

    assertThat(failures).containsExactly(thrown);
    assertThat(ran).containsExactly("next");
  }
}
