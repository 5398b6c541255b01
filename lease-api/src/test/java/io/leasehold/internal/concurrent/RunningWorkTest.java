package io.leasehold.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.Subscription;
import io.leasehold.servers.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class RunningWorkTest {

  private final RunningWork work = new RunningWork();
  private final List<String> stopped = new ArrayList<>();

  private Supplier<CompletionStage<?>> work(String name) {
    return () -> {
      stopped.add(name);
      return CompletableFuture.completedFuture(null);
    };
  }

  @Test
  void eachStopActionRunsOnce() {
    Subscription unusedFirst = work.add(work("a"));
    Subscription unusedSecond = work.add(work("b"));

    work.run();
    work.run();

    assertThat(stopped).containsExactly("a", "b");
  }

  @Test
  void unsubscribingRemovesOnlyOneRegistrationOfAnAction() {
    Supplier<CompletionStage<?>> shared = work("shared");
    Subscription first = work.add(shared);
    Subscription unusedSecond = work.add(shared);

    first.close();
    first.close();
    work.run();

    assertThat(stopped).containsExactly("shared");
  }

  @Test
  void failingStopActionDoesNotAffectOthers() {
    Subscription unusedThrowing =
        work.add(() -> {
          throw new IllegalStateException("injected exception");
        });
    Subscription unusedFailing =
        work.add(
            () -> CompletableFuture.failedFuture(new IllegalStateException("injected failure")));
    Subscription unusedHealthy = work.add(work("healthy"));

    work.run();

    assertThat(stopped).containsExactly("healthy");
  }

  @Test
  void errorInAStopActionDoesNotAffectOthers() {
    Subscription unusedThrowing =
        work.add(() -> {
          throw new NoClassDefFoundError("injected");
        });
    Subscription unusedHealthy = work.add(work("healthy"));

    work.run();

    assertThat(stopped).containsExactly("healthy");
  }

  @Test
  void secondCloseAlsoWaitsForThePendingStopAction() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Subscription unusedWork = work.add(() -> ended);

    CompletableFuture<Void> first = work.begin();
    CompletableFuture<Void> second = work.begin();

    assertThat(second).isNotDone();
    ended.complete(null);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void workRegisteredAfterCloseIsStoppedImmediately() {
    work.run();

    Subscription unusedLate = work.add(work("late"));

    assertThat(stopped).containsExactly("late");
  }

  @Test
  void longestTtlLimitsTheWaitForWorkThatNeverStops() {
    work.allow(Duration.ofMillis(20));
    work.allow(Duration.ofMillis(10));
    Subscription unusedEndless = work.add(CompletableFuture::new);

    try (Warnings warnings = Warnings.about("has not stopped within 20 ms;")) {
      work.run(); // must not hang
      assertThat(warnings.messages()).isNotEmpty();
    }

    assertThat(work.limit()).isEqualTo(Duration.ofMillis(20));
  }

  @Test
  void interruptedThreadWaitsForWorkAndStaysInterrupted() {
    work.allow(Duration.ofMinutes(1));
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Subscription unusedWork =
        work.add(() -> {
          Thread ending = new Thread(() -> ended.complete(null));
          ending.start();
          return ended;
        });

    Thread.currentThread().interrupt();
    work.run();
    boolean stillInterrupted = Thread.interrupted();

    assertThat(ended).isCompleted();
    assertThat(stillInterrupted).isTrue();
  }
}
