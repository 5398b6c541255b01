package io.leasehold.bench.compare;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * One blocking caller that acquires and releases at a fixed rate.
 *
 * @param park waits for at most the given nanoseconds
 */
record PacedCycles(LongSupplier clock, LongConsumer park) {

  /** The latency of a cycle whose acquire was rejected, or in which a request failed. */
  static final long FAILED = -1;

  /** Returns each acquire's latency in nanoseconds. A late cycle starts immediately. */
  long[] run(Contender contender, long start, long period, int cycles) {
    long[] latencies = new long[cycles];
    for (int i = 0; i < cycles; i++) {
      long due = start + i * period;
      while (clock.getAsLong() < due) {
        park.accept(due - clock.getAsLong());
      }
      latencies[i] = cycle(contender);
    }
    return latencies;
  }

  private long cycle(Contender contender) {
    try {
      long sent = clock.getAsLong();
      boolean granted = contender.acquire().toCompletableFuture().join();
      long latency = clock.getAsLong() - sent;
      contender.release().toCompletableFuture().join();
      return granted ? latency : FAILED;
    } catch (RuntimeException _) {
      return FAILED;
    }
  }
}
