package io.leasehold.harness.demo;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Keeps a long wait from being silent. */
final class Progress {

  private Progress() {}

  /**
   * Runs {@code wait} on another thread. Until it ends, this thread runs {@code report}, first
   * immediately and then after each interval. Rethrows an exception of {@code wait}.
   */
  static void during(Runnable wait, Duration interval, Runnable report) {
    FutureTask<Void> task = new FutureTask<>(wait, null);
    Thread.ofPlatform().name("scene-wait").daemon().start(task);
    do {
      report.run();
    } while (!endsWithin(task, interval));
  }

  private static boolean endsWithin(FutureTask<Void> task, Duration limit) {
    try {
      task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException pending) {
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new SceneFailedException("interrupted");
    }
  }
}
