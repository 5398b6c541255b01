package io.leasehold.harness.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ProgressTest {

  private final AtomicInteger reports = new AtomicInteger();

  @Test
  void reportsRepeatUntilTheWaitEnds() {
    CompletableFuture<Integer> third = new CompletableFuture<>();

    Progress.during(
        third::join,
        Duration.ZERO,
        () -> {
          if (reports.incrementAndGet() == 3) {
            third.complete(3);
          }
        });

    assertThat(third).isCompleted();
  }

  @Test
  void firstReportIsImmediateAndAFailureIsRethrown() {
    RuntimeException failure = new IllegalStateException("n1 exited");
    Runnable wait =
        () -> {
          throw failure;
        };

    assertThatThrownBy(() -> Progress.during(wait, Duration.ofDays(1), reports::incrementAndGet))
        .isSameAs(failure);
    assertThat(reports).hasValue(1);
  }
}
