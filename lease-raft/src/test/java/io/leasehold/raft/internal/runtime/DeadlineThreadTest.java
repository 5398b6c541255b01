package io.leasehold.raft.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class DeadlineThreadTest {

  private static final Duration HANG = Duration.ofMinutes(1);

  private final VirtualTime clock = new VirtualTime();
  private final SharedTimer.Running running = DeadlineThread.start(clock);
  private final Timer timer = running.timer();
  private final List<String> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    running.stop().run();
  }

  @Test
  void dueTasksRunInOrderUnlessCancelled() {
    timer.schedule(Duration.ofHours(1), () -> ran.add("not due"));
    timer.schedule(Duration.ofMillis(2), () -> ran.add("second"));
    timer.schedule(Duration.ofMillis(2), () -> ran.add("third"));
    timer.schedule(Duration.ofMillis(1), () -> ran.add("cancelled")).cancel();
    timer.schedule(Duration.ofMillis(1), () -> ran.add("first"));

    clock.advance(Duration.ofMillis(2));

    awaitRuns("first", "second", "third");
  }

  @Test
  void onlyATaskThatRanOutOfMemoryIsRepeated() {
    timer.schedule(
        Duration.ZERO,
        () -> {
          ran.add("failing");
          Thread.currentThread().interrupt();
          throw ran.size() == 1 ? new OutOfMemoryError("injected") : new LinkageError("injected");
        });
    timer.schedule(Duration.ZERO, () -> ran.add("next"));

    awaitRuns("failing", "failing", "next");
  }

  @Test
  void threadEndsWhenStopped() {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    timer.schedule(Duration.ZERO, () -> thread.complete(Thread.currentThread()));
    assertThat(thread).succeedsWithin(HANG);

    running.stop().run();

    await().atMost(HANG).until(() -> !thread.join().isAlive());
  }

  private void awaitRuns(String... expected) {
    await().atMost(HANG).untilAsserted(() -> assertThat(ran).containsExactly(expected));
  }
}
