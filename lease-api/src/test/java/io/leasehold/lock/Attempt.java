package io.leasehold.lock;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/** An action that runs on its own thread, so that a test can interrupt it. */
record Attempt(Thread thread, CompletableFuture<Void> end) {

  private static final Duration POLL = Duration.ofMillis(2);

  /** Work that may throw anything. */
  interface Work {
    void run() throws Exception;
  }

  static Attempt of(Work work) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            work.run();
            end.complete(null);
          } catch (Throwable failure) {
            end.completeExceptionally(failure);
          }
        });
    thread.setDaemon(true);
    thread.start();
    return new Attempt(thread, end);
  }

  /** Waits until the thread blocks. */
  void awaitBlocked() {
    Awaitility.await("the thread blocks on the lock")
        .pollInterval(POLL)
        .until(() ->
            thread.getState() == Thread.State.WAITING
                || thread.getState() == Thread.State.TIMED_WAITING);
  }

  /** Waits for the action to finish, and asserts that it succeeded. */
  void await() {
    assertThat(end).succeedsWithin(Duration.ofSeconds(10));
  }

  /** Waits for the action to finish, and returns its exception. */
  Throwable failure() {
    Awaitility.await("the action finishes").pollInterval(POLL).until(end::isDone);
    return end.handle((_, failure) ->
            requireNonNullElse(failure, new AssertionError("the action did not throw")))
        .join();
  }
}
