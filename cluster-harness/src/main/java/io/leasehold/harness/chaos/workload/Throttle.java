package io.leasehold.harness.chaos.workload;

import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Limits a process' rate of acquires by the latency that it measures. Up to a target latency, it
 * delays nothing. Beyond it, callers pause in proportion to the excess, so the load settles at what
 * the machine can serve. In a new process, callers first wait until the latency is low enough for
 * short leases to be renewed.
 *
 * <p>The latency is the median of the latest calls of one sequential caller. An outage delays only
 * one of them, and so does not lower the rate. Thread-safe.
 */
final class Throttle {

  /** The mean pause, as a multiple of the excess latency. */
  private static final int GAIN = 40;

  /** Keeps a recipe's pauses below the gaps that rule L5 allows. */
  private static final long MEAN_PAUSE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  /** How often a pause is compared with the latency, so that it ends when the overload does. */
  private static final long REVIEW_NANOS = Duration.ofMillis(250).toNanos();

  /** How long after the first measurement callers start, even at a high latency. */
  private static final long START_NANOS_MAX = Duration.ofSeconds(20).toNanos();

  private static final int CALLS_MEASURED = 11;

  private final long targetNanos;
  private final Ticker clock;
  private final RandomGenerator random;
  private final Deque<Long> latencies = new ArrayDeque<>();
  private Optional<Duration> median = Optional.empty();
  private long firstMeasuredAt;
  private OptionalLong startedAt = OptionalLong.empty();

  Throttle(Duration target, Ticker clock, RandomGenerator random) {
    this.targetNanos = target.toNanos();
    this.clock = clock;
    this.random = random;
  }

  /** Makes a call and measures it, unless it fails. Only one such call may be pending. */
  <T> CompletionStage<T> measure(Supplier<CompletionStage<T>> call) {
    long start = clock.nanos();
    return call.get()
        .thenApply(result -> {
          add(clock.nanos() - start);
          return result;
        });
  }

  private synchronized void add(long nanos) {
    if (latencies.isEmpty()) {
      firstMeasuredAt = clock.nanos();
    }
    latencies.addLast(nanos);
    if (latencies.size() > CALLS_MEASURED) {
      latencies.removeFirst();
    }
    median =
        latencies.stream().sorted().skip(latencies.size() / 2).findFirst().map(Duration::ofNanos);
  }

  /** The current latency; empty until a call has succeeded. */
  synchronized Optional<Duration> latency() {
    return median;
  }

  /**
   * Runs a call on the timer, after the caller's own delay and the pause that the latency needs.
   */
  void schedule(Timer timer, Duration delay, Runnable call) {
    var _ = timer.schedule(delay, () -> runWhenDue(timer, clock.nanos(), spread(), call));
  }

  /** A factor with a mean of 1, which keeps the callers from resuming together. */
  private synchronized double spread() {
    return random.nextDouble(2);
  }

  private void runWhenDue(Timer timer, long since, double spread, Runnable call) {
    long left = nanosLeft(since, spread);
    if (left <= 0) {
      call.run();
    } else {
      var _ =
          timer.schedule(
              Duration.ofNanos(Math.min(left, REVIEW_NANOS)),
              () -> runWhenDue(timer, since, spread, call));
    }
  }

  private synchronized long nanosLeft(long since, double spread) {
    if (median.isEmpty()) {
      // Calls that queue up before the cluster can serve any would delay its start, and time out.
      return REVIEW_NANOS;
    }
    long now = clock.nanos();
    long meanPause = GAIN * (median.get().toNanos() - targetNanos);
    if (startedAt.isEmpty()) {
      if (meanPause > MEAN_PAUSE_NANOS_MAX && now - firstMeasuredAt < START_NANOS_MAX) {
        return REVIEW_NANOS;
      }
      startedAt = OptionalLong.of(now);
    }
    // The wait for the start is not part of the pause, or all callers would begin at once.
    long paused = Math.min(now - since, now - startedAt.getAsLong());
    return (long) (spread * Math.min(meanPause, MEAN_PAUSE_NANOS_MAX)) - paused;
  }
}
