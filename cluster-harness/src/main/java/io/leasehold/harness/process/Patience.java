package io.leasehold.harness.process;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for conditions in other processes. */
public final class Patience {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private Patience() {}

  /**
   * Polls until the supplier returns a value.
   *
   * @param what names the awaited event in the timeout message
   * @throws IllegalStateException if the wait times out
   */
  public static <T> T until(String what, Duration limit, Supplier<Optional<T>> poll) {
    long start = System.nanoTime();
    while (true) {
      Optional<T> seen = poll.get();
      if (seen.isPresent()) {
        return seen.get();
      }
      if (System.nanoTime() - start > limit.toNanos()) {
        throw new IllegalStateException(what + ": timed out after " + limit.toMillis() + " ms");
      }
      rest(POLL_INTERVAL);
    }
  }

  /** Like {@link #until}, for a condition. */
  public static void await(String what, Duration limit, BooleanSupplier condition) {
    until(what, limit, () -> Optional.of(what).filter(_ -> condition.getAsBoolean()));
  }

  /** Polls for a condition that need not occur, and returns whether it did. */
  public static boolean occurs(Duration limit, Duration interval, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      rest(interval);
    }
    return true;
  }

  /** Sleeps for the duration; returns immediately if it is zero or negative. */
  public static void rest(Duration pause) {
    if (!pause.isNegative() && !pause.isZero()) {
      var afterwards = CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS);
      CompletableFuture.runAsync(() -> {}, afterwards).join();
    }
  }
}
