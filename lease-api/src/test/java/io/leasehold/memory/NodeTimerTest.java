package io.leasehold.memory;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.partition.Partitions;
import io.leasehold.singleton.Singleton;
import io.leasehold.singleton.SingletonContext;
import io.leasehold.time.Timer;
import io.leasehold.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link InMemoryCluster#timer}, alone and under the recipes. */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
final class NodeTimerTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  enum Recipe {
    SINGLETON,
    JOB,
    PARTITIONS
  }

  private final VirtualTime time = new VirtualTime();
  private final InMemoryCluster cluster = InMemoryCluster.onVirtualTime(time);
  private final Timer timer = cluster.timer("a");
  private final List<String> events = new ArrayList<>();

  @ParameterizedTest
  @EnumSource
  void pausedTaskOverlapsWithItsSuccessorUntilItResumes(Recipe recipe) {
    start(recipe, "a", timer);
    cluster.pause("a");
    start(recipe, "b", cluster.timer("b"));
    assertThat(events).containsExactly("a starts", "b starts");

    cluster.resume("a");

    assertThat(events).containsExactly("a starts", "b starts", "a is cancelled");
  }

  @ParameterizedTest
  @EnumSource
  void crashedTaskGetsNoCallbackEvenAfterARestart(Recipe recipe) {
    var shutdown = start(recipe, "a", timer);
    cluster.crash("a");

    start(recipe, "a", cluster.timer("a"));

    assertThat(events).containsExactly("a starts", "a starts");
    assertThat(shutdown.get()).as("a clean-up does not need the stopped timer").isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  void disconnectedTaskIsCancelledBeforeItsSuccessorStarts(Recipe recipe) {
    start(recipe, "a", timer);
    cluster.disconnect("a");
    start(recipe, "b", cluster.timer("b"));

    assertThat(events).containsExactly("a starts", "a is cancelled", "b starts");
  }

  @ParameterizedTest
  @EnumSource
  void recipeOnTheSharedTimeDoesNotPause(Recipe recipe) {
    start(recipe, "a", time);
    cluster.pause("a");
    time.advance(MINUTE);

    assertThat(events).containsExactly("a starts", "a is cancelled");
  }

  @Test
  void jobUsesTheVirtualClock() {
    Singleton.builder(cluster.node("a"), settings("a"))
        .timer(timer)
        .every(MINUTE)
        .startAsync(
            context -> CompletableFuture.completedStage(events.add(context.tickTime().toString())));

    time.advance(MINUTE);

    assertThat(events).containsExactly("1970-01-01T00:00:00Z", "1970-01-01T00:01:00Z");
  }

  @Test
  void overdueTasksRunInOrderBeforeTheLossUnlessCancelled() {
    Lease lease = cluster.node("a").lease(settings("a"));
    lease.onLost(_ -> events.add("lost"));
    assertThat(lease.acquire()).isCompletedWithValue(true);
    schedule(2, "second");
    schedule(1, "first");
    schedule(61, "not due");
    Timer.Cancellable cancelled = schedule(3, "cancelled");
    cluster.pause("a");
    time.advance(MINUTE);
    cancelled.cancel();
    assertThat(events).isEmpty();

    cluster.resume("a");

    assertThat(events).containsExactly("first", "second", "lost");
  }

  @Test
  void overdueTaskCanPauseItsNodeAgain() {
    timer.schedule(Duration.ZERO, () -> cluster.pause("a"));
    schedule(1, "next");
    cluster.pause("a");
    time.advance(MINUTE);

    cluster.resume("a");
    assertThat(events).isEmpty();
    cluster.resume("a");
    assertThat(events).containsExactly("next");
  }

  @Test
  void overdueTaskThatThrowsDropsNoOther() {
    timer.schedule(
        Duration.ZERO,
        () -> {
          throw new IllegalStateException();
        });
    schedule(1, "next");
    cluster.pause("a");
    time.advance(MINUTE);

    assertThatIllegalStateException().isThrownBy(() -> cluster.resume("a"));
    time.runDue();

    assertThat(events).containsExactly("next");
  }

  @Test
  void timerOutlivesAProviderThatClosesInAPause() {
    schedule(1, "overdue");
    schedule(61, "later");
    cluster.pause("a");
    time.advance(MINUTE);

    cluster.node("a").close();
    time.advance(MINUTE);

    assertThat(events).containsExactly("overdue", "later");
  }

  @Test
  void realTimeTaskWaitsForTheResumeAndRunsOnTheTimersThread() throws Exception {
    try (InMemoryCluster real = InMemoryCluster.inRealTime()) {
      Timer paused = real.timer("a");
      real.pause("a");
      CompletableFuture<Thread> overdue = threadOf(paused);
      Thread shared = threadOf(real.timer("b")).get(30, SECONDS);
      assertThat(overdue).isNotDone();

      real.resume("a");

      assertThat(overdue.get(30, SECONDS)).isSameAs(shared);
    }
  }

  private static CompletableFuture<Thread> threadOf(Timer timer) {
    return CompletableFuture.supplyAsync(
        Thread::currentThread, task -> timer.schedule(Duration.ZERO, task));
  }

  private Timer.Cancellable schedule(int seconds, String event) {
    return timer.schedule(Duration.ofSeconds(seconds), () -> events.add(event));
  }

  /** Starts a recipe, gives it a minute to start its task, and returns its shutdown method. */
  private Supplier<CompletionStage<Void>> start(Recipe recipe, String node, Timer used) {
    var singleton = Singleton.builder(cluster.node(node), settings(node)).timer(used);
    Supplier<CompletionStage<Void>> shutdown =
        switch (recipe) {
          case SINGLETON -> singleton.startAsync(context -> run(node, context))::shutdown;
          case JOB -> singleton.every(MINUTE).startAsync(context -> run(node, context))::shutdown;
          case PARTITIONS ->
              Partitions.builder(cluster.node(node), settings(node), 1)
                      .timer(used)
                      .startAsync(context -> run(node, context))
                  ::shutdown;
        };
    time.advance(MINUTE);
    return shutdown;
  }

  private CompletionStage<?> run(String node, SingletonContext context) {
    events.add(node + " starts");
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    context.onCancel(() -> ended.complete(events.add(node + " is cancelled")));
    return ended;
  }

  private static LeaseSettings settings(String node) {
    return LeaseSettings.of("work", node, TTL);
  }
}
