package io.leasehold.internal.time;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.internal.concurrent.ThreadContext;
import io.leasehold.testing.CallerContext;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RecipeTimerTest {

  private final List<RecipeTimer> timers = new ArrayList<>();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

  @AfterEach
  void close() {
    unblocked.complete(null);
    timers.forEach(RecipeTimer::close);
  }

  private RecipeTimer open() {
    timers.add(RecipeTimer.open(ThreadContext.capture()));
    return timers.getLast();
  }

  private static void awaitDueTasks(Timer timer) {
    CompletableFuture<Void> ran = new CompletableFuture<>();
    timer.schedule(ZERO, () -> ran.complete(null));
    assertThat(ran).succeedsWithin(ofMinutes(1));
  }

  @Test
  void blockedRecipesDoNotStopAnother() {
    AtomicInteger blocked = new AtomicInteger();
    for (int i = 0; i < 100; i++) {
      open()
          .schedule(
              ZERO,
              () -> {
                blocked.incrementAndGet();
                unblocked.join();
              });
    }

    awaitDueTasks(open());
    await().atMost(ofMinutes(1)).until(() -> blocked.get() == 100);
  }

  @Test
  void tasksOfOneRecipeDoNotOverlapAndCanBeCancelledWhileTheyWait() {
    List<String> ran = new CopyOnWriteArrayList<>();
    RecipeTimer timer = open();
    timer.schedule(
        ZERO,
        () -> {
          ran.add("blocked");
          unblocked.join();
        });
    await().atMost(ofMinutes(1)).until(() -> !ran.isEmpty());
    Timer.Cancellable cancelled = timer.schedule(ZERO, () -> ran.add("cancelled"));
    timer.schedule(ZERO, () -> ran.add("next"));

    awaitDueTasks(open());
    assertThat(ran).containsExactly("blocked");

    cancelled.cancel();
    unblocked.complete(null);
    await().atMost(ofMinutes(1)).until(() -> ran.contains("next"));
    assertThat(ran).containsExactly("blocked", "next");
  }

  @Test
  void eachRecipeHasItsOwnClassLoader() throws Exception {
    for (String name : List.of("first", "second")) {
      CallerContext builder = CallerContext.of(name);
      CompletableFuture<CallerContext> seen = new CompletableFuture<>();
      builder.call(this::open).schedule(ZERO, () -> seen.complete(CallerContext.current()));

      assertThat(seen).succeedsWithin(ofMinutes(1)).isEqualTo(builder.loaderOnly());
    }
  }
}
