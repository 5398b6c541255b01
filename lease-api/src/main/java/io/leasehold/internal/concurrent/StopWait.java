package io.leasehold.internal.concurrent;

import io.leasehold.LeaseLimits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * How long a caller waits for a stop. An interrupt is preserved, and does not shorten a wait.
 *
 * @param grace the longest wait for work that is in its grace
 * @param allowance the time after that, for the aborted work to end and its lease to be released
 */
public record StopWait(Duration grace, Duration allowance) {

  /** The exit waits for any grace, but hardly for work that ignores its interrupt. */
  static final StopWait EXIT = new StopWait(LeaseLimits.TTL_MAX, Duration.ofSeconds(1));

  private static final Duration FRAMEWORK_ALLOWANCE = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(10);

  /** Returns the wait of a recipe's or provider's close, which ends once the work is stuck. */
  public static StopWait ofClose(Duration grace, Duration ttl) {
    return new StopWait(grace, ttl);
  }

  /** Returns the longest wait that fits into a framework's timeout. */
  public static StopWait within(Duration timeout) {
    Duration allowance = Collections.min(List.of(FRAMEWORK_ALLOWANCE, timeout.dividedBy(2)));
    return new StopWait(timeout.minus(allowance), allowance);
  }

  /** Returns the timeout that a framework needs for a grace. */
  public static Duration timeoutFor(Duration grace) {
    return grace.plus(FRAMEWORK_ALLOWANCE);
  }

  public Duration limit() {
    return Collections.min(List.of(grace.plus(allowance), LeaseLimits.TTL_MAX));
  }

  /**
   * Returns whether the stop has completed in time.
   *
   * @param inGrace whether any work still needs its grace, after the given time of this wait
   * @param afterGrace runs between the grace and the allowance
   */
  public boolean await(Future<?> stopped, Predicate<Duration> inGrace, Runnable afterGrace) {
    long start = System.nanoTime();
    for (Duration waited = Duration.ZERO;
        waited.compareTo(grace) < 0 && inGrace.test(waited);
        waited = Duration.ofNanos(System.nanoTime() - start)) {
      if (Futures.awaitUninterruptibly(stopped, POLL)) {
        return true;
      }
    }
    afterGrace.run();
    return Futures.awaitUninterruptibly(stopped, allowance);
  }
}
