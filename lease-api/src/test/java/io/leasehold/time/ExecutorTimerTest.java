package io.leasehold.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ExecutorTimerTest {

  @AutoClose private final ExecutorTimer timer = new ExecutorTimer("timer-of-the-test");

  @Test
  void runsTasksOnItsOneDaemonThreadNotBeforeTheirDelay() {
    long start = System.nanoTime();
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    Timer.Cancellable unusedTask =
        timer.schedule(Duration.ofMillis(20), () -> ran.complete(Thread.currentThread()));

    Thread thread = ran.orTimeout(10, TimeUnit.SECONDS).join();

    assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(20_000_000);
    assertThat(thread.getName()).isEqualTo("timer-of-the-test");
    assertThat(thread.isDaemon()).isTrue();
  }

  @Test
  void taskThatFailsDoesNotEndTheTimer() {
    CompletableFuture<Boolean> ran = new CompletableFuture<>();
    Timer.Cancellable unusedFailure =
        timer.schedule(
            Duration.ZERO,
            () -> {
              throw new IllegalStateException("a task of the test fails");
            });
    Timer.Cancellable unusedTask = timer.schedule(Duration.ZERO, () -> ran.complete(true));

    assertThat(ran.orTimeout(10, TimeUnit.SECONDS).join()).isTrue();
  }

  @Test
  void errorsOfTasksAreReportedButExceptionsAreNot() {
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    Error error = new OutOfMemoryError("simulated");
    try (ExecutorTimer watched = new ExecutorTimer("watched", reported::complete)) {
      var unusedFirst =
          watched.schedule(
              Duration.ZERO,
              () -> {
                throw new IllegalStateException("simulated");
              });
      var unusedSecond =
          watched.schedule(
              Duration.ZERO,
              () -> {
                throw error;
              });

      assertThat(reported).succeedsWithin(Duration.ofSeconds(30)).isSameAs(error);
    }
  }

  @Test
  void cancelledTaskDoesNotRun() {
    CompletableFuture<Boolean> later = new CompletableFuture<>();
    CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    // Occupies the timer's only thread, so that the task cannot start before it is cancelled.
    Timer.Cancellable unusedBlocker = timer.schedule(Duration.ZERO, gate::join);
    Timer.Cancellable task = timer.schedule(Duration.ofMillis(50), () -> cancelled.complete(true));
    Timer.Cancellable unusedTask =
        timer.schedule(Duration.ofMillis(100), () -> later.complete(true));

    task.cancel();
    gate.complete(null);
    later.orTimeout(10, TimeUnit.SECONDS).join();

    assertThat(cancelled).isNotDone();
  }

  @Test
  void closedTimerAcceptsTasksButRunsNone() throws InterruptedException {
    CompletableFuture<Thread> started = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    CompletableFuture<String> ran = new CompletableFuture<>();
    var unusedBlocker =
        timer.schedule(
            Duration.ZERO,
            () -> {
              started.complete(Thread.currentThread());
              proceed.join();
            });
    Thread thread = started.orTimeout(10, TimeUnit.SECONDS).join();
    var unusedPending = timer.schedule(Duration.ZERO, () -> ran.complete("scheduled before close"));

    timer.close();
    Timer.Cancellable late =
        timer.schedule(Duration.ZERO, () -> ran.complete("scheduled after close"));
    proceed.complete(null);
    thread.join(10_000);

    assertThat(thread.isAlive()).isFalse();
    assertThat(ran).isNotDone();
    late.cancel();
  }
}
