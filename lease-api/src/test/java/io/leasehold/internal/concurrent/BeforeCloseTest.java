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

final class BeforeCloseTest {

  private final BeforeClose beforeClose = new BeforeClose();
  private final List<String> stopped = new ArrayList<>();

  private Supplier<CompletionStage<?>> work(String name) {
    return () -> {
      stopped.add(name);
      return CompletableFuture.completedFuture(null);
    };
  }

  @Test
  void eachStopActionRunsOnce() {
    Subscription unusedFirst = beforeClose.add(work("a"));
    Subscription unusedSecond = beforeClose.add(work("b"));

    beforeClose.run();
    beforeClose.run();

    assertThat(stopped).containsExactly("a", "b");
  }

  @Test
  void unsubscribingRemovesOnlyOneRegistrationOfAnAction() {
    Supplier<CompletionStage<?>> shared = work("shared");
    Subscription first = beforeClose.add(shared);
    Subscription unusedSecond = beforeClose.add(shared);

    first.close();
    first.close();
    beforeClose.run();

    assertThat(stopped).containsExactly("shared");
  }

  @Test
  void failingStopActionDoesNotAffectOthers() {
    Subscription unusedThrowing =
        beforeClose.add(() -> {
          throw new IllegalStateException("injected exception");
        });
    Subscription unusedFailing =
        beforeClose.add(
            () -> CompletableFuture.failedFuture(new IllegalStateException("injected failure")));
    Subscription unusedHealthy = beforeClose.add(work("healthy"));

    beforeClose.run();

    assertThat(stopped).containsExactly("healthy");
  }

  @Test
  void errorInAStopActionDoesNotAffectOthers() {
    Subscription unusedThrowing =
        beforeClose.add(() -> {
          throw new NoClassDefFoundError("injected");
        });
    Subscription unusedHealthy = beforeClose.add(work("healthy"));

    beforeClose.run();

    assertThat(stopped).containsExactly("healthy");
  }

  @Test
  void secondCloseAlsoWaitsForThePendingStopAction() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Subscription unusedWork = beforeClose.add(() -> ended);

    CompletableFuture<Void> first = beforeClose.begin();
    CompletableFuture<Void> second = beforeClose.begin();

    assertThat(second).isNotDone();
    ended.complete(null);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
  }

  @Test
  void workRegisteredAfterCloseIsStoppedImmediately() {
    beforeClose.run();

    Subscription unusedLate = beforeClose.add(work("late"));

    assertThat(stopped).containsExactly("late");
  }

  @Test
  void longestTtlLimitsTheWaitForWorkThatNeverStops() {
    beforeClose.allow(Duration.ofMillis(20));
    beforeClose.allow(Duration.ofMillis(10));
    Subscription unusedEndless = beforeClose.add(CompletableFuture::new);

    try (Warnings warnings = Warnings.about("has not stopped within 20 ms;")) {
      beforeClose.run(); // must not hang
      assertThat(warnings.messages()).isNotEmpty();
    }

    assertThat(beforeClose.limit()).isEqualTo(Duration.ofMillis(20));
  }

  @Test
  void interruptedThreadWaitsForWorkAndStaysInterrupted() {
    beforeClose.allow(Duration.ofMinutes(1));
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Subscription unusedWork =
        beforeClose.add(() -> {
          Thread ending = new Thread(() -> ended.complete(null));
          ending.start();
          return ended;
        });

    Thread.currentThread().interrupt();
    beforeClose.run();
    boolean stillInterrupted = Thread.interrupted();

    assertThat(ended).isCompleted();
    assertThat(stillInterrupted).isTrue();
  }
}
