package io.leasehold.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class VirtualCallersTest {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final List<Object> ran = new ArrayList<>();
  private boolean virtual = true;

  @Test
  void virtualCallersLeaveTheirTasksToOneRunOfTheExecutor() {
    Strand strand = strand(executor::add);
    for (int round = 0; round < 2; round++) {
      ran.clear();
      strand.execute(() -> ran.add(1));
      strand.execute(() -> ran.add(2));
      assertThat(ran).isEmpty();

      executor.remove().run();

      assertThat(ran).containsExactly(1, 2);
      assertThat(executor).isEmpty();
    }
  }

  @Test
  void virtualCallerThatIsParkedInTheExecutorDelaysNoPlatformThread() {
    Strand strand = strand(executor::add);
    strand.execute(() -> ran.add("acquire"));

    virtual = false;
    strand.execute(() -> ran.add("renewal"));
    assertThat(ran).containsExactly("acquire", "renewal");

    executor.remove().run();
    strand.execute(() -> ran.add("release"));
    assertThat(ran).containsExactly("acquire", "renewal", "release");
  }

  @Test
  void busyStrandTakesTheTaskOfAVirtualCallerWithoutTheExecutor() {
    Strand strand = strand(executor::add);
    virtual = false;
    strand.execute(() -> {
      virtual = true;
      strand.execute(() -> ran.add(2));
      ran.add(1);
    });

    assertThat(ran).containsExactly(1, 2);
    assertThat(executor).isEmpty();
  }

  @Test
  void virtualCallerRunsItsTasksIfTheExecutorIsClosed() {
    Strand strand =
        strand(_ -> {
          throw new RejectedExecutionException();
        });
    strand.execute(() -> ran.add(1));
    strand.execute(() -> ran.add(2));

    assertThat(ran).containsExactly(1, 2);
  }

  @Test
  void platformThreadMakesItsOwnCalls() {
    assertThat(VirtualThreads.callOnPlatform(Thread::currentThread))
        .isSameAs(Thread.currentThread());
  }

  @Test
  void realVirtualThreadRunsNoTask() {
    Strand strand = new Strand(ran::add, 10, executor::add);

    assertThat(
            onVirtualThread(() -> {
              strand.execute(() -> ran.add(1));
              return ran.size();
            }))
        .succeedsWithin(LIMIT)
        .isEqualTo(0);
    executor.remove().run();
    assertThat(ran).containsExactly(1);
  }

  @Test
  void callOfARealVirtualThreadMovesAndKeepsItsException() {
    RuntimeException thrown = new IllegalArgumentException();
    Supplier<Object> failing =
        () -> {
          throw thrown;
        };

    assertThat(onVirtualThread(VirtualThreads::isCurrent)).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(onVirtualThread(() -> VirtualThreads.callOnPlatform(VirtualThreads::isCurrent)))
        .succeedsWithin(LIMIT)
        .isEqualTo(false);
    assertThat(onVirtualThread(() -> catchThrowable(() -> VirtualThreads.callOnPlatform(failing))))
        .succeedsWithin(LIMIT)
        .isSameAs(thrown);
  }

  private Strand strand(Executor overflow) {
    return new Strand(ran::add, 10, overflow, () -> virtual);
  }

  private static CompletableFuture<Object> onVirtualThread(Supplier<Object> call) {
    return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
  }
}
