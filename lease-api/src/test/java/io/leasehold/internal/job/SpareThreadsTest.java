package io.leasehold.internal.job;

import static io.leasehold.internal.job.SpareThreads.TICKS_WITHOUT;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.internal.concurrent.Threads;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SpareThreadsTest {

  private final List<Thread> started = new ArrayList<>();
  private int threadsMax = Integer.MAX_VALUE;
  private int refusals;
  private SpareThreads spares = withLife(ofMinutes(10));

  private SpareThreads withLife(Duration life) {
    return new SpareThreads(
        3,
        life,
        thread -> {
          if (started.size() == threadsMax) {
            awaitAll(Thread.State.TIMED_WAITING);
            refusals++;
            return false;
          }
          return started.add(thread) && Threads.tryStart(thread);
        });
  }

  @AfterEach
  void endThreads() {
    started.forEach(Thread::interrupt);
  }

  private void expect(int ticks, long second) {
    for (int i = 0; i < ticks; i++) {
      spares.expect(Instant.ofEpochSecond(second));
    }
  }

  private void awaitAll(Thread.State state) {
    await()
        .atMost(ofMinutes(1))
        .until(() -> started.stream().allMatch(it -> it.getState() == state));
  }

  @Test
  void fewTicksOfEachTimeGetNoThread() {
    expect(TICKS_WITHOUT, 1);
    expect(TICKS_WITHOUT, 2);

    assertThat(started).isEmpty();
    assertThat(spares.tryRun(() -> {})).isFalse();
  }

  @Test
  void threadsAreLimitedAndEachTakesOneRun() {
    expect(1_000, 1);
    assertThat(started).hasSize(3);
    awaitAll(Thread.State.TIMED_WAITING);

    for (int i = 0; i < 3; i++) {
      assertThat(spares.tryRun(() -> {})).isTrue();
    }

    awaitAll(Thread.State.TERMINATED);
    assertThat(spares.tryRun(() -> {})).isFalse();
  }

  @Test
  void unusedThreadsEndAndMakeRoom() {
    spares = withLife(Duration.ZERO);
    expect(TICKS_WITHOUT + 3, 1);
    awaitAll(Thread.State.TERMINATED);

    expect(TICKS_WITHOUT + 3, 2);

    assertThat(started).hasSize(6);
  }

  @Test
  void shortageOfThreadsEndsTheSpareOnesUntilTheNextTick() {
    threadsMax = 2;
    expect(1_000, 1);

    awaitAll(Thread.State.TERMINATED);
    assertThat(refusals).isOne();

    threadsMax = Integer.MAX_VALUE;
    expect(1_000, 2);
    assertThat(started).hasSize(5);
  }

  @Test
  void runHasTheNameAndClassLoaderOfItsJob() throws Exception {
    try (var loader = new URLClassLoader(new URL[0])) {
      CompletableFuture<ThreadContext> context = new CompletableFuture<>();
      Thread builder = new Thread(() -> context.complete(ThreadContext.capture()));
      builder.setContextClassLoader(loader);
      builder.start();
      var threads = new ThreadContext.Daemons(context.join(), "singleton-report");
      expect(TICKS_WITHOUT + 1, 1);
      CompletableFuture<List<Object>> seen = new CompletableFuture<>();
      Runnable run =
          () ->
              seen.complete(
                  List.of(
                      Thread.currentThread().getName(),
                      Thread.currentThread().getContextClassLoader()));

      await().atMost(ofMinutes(1)).until(() -> spares.tryRun(threads.adopting(run)));

      assertThat(seen).succeedsWithin(ofMinutes(1)).isEqualTo(List.of("singleton-report", loader));
    }
  }
}
