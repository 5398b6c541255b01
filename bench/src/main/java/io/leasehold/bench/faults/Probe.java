package io.leasehold.bench.faults;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Finds the pauses between the successes of requests that are sent at a fixed rate. Thread-safe.
 */
final class Probe {

  private final LongSupplier clock;
  private final CompletableFuture<Long> first = new CompletableFuture<>();
  private long last;
  private long longest;

  Probe(LongSupplier clock) {
    this.clock = clock;
    this.last = clock.getAsLong();
  }

  synchronized void onResponse(boolean success) {
    if (success) {
      longest = longestPause();
      last = clock.getAsLong();
      first.complete(last);
    }
  }

  /** The time of the first success. */
  CompletableFuture<Long> firstSuccess() {
    return first;
  }

  /** The longest time without a success, including one that still lasts. */
  synchronized long longestPause() {
    return Math.max(longest, clock.getAsLong() - last);
  }
}
