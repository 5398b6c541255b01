package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.process.Patience;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Fills this process' heap for a while. The workload's threads wait meanwhile, because a history
 * with missing events could not be checked; the library's threads keep running.
 */
final class HeapExhaustion {

  /**
   * Locked while the heap is full, to block the workload's threads. It is a monitor, because
   * waiting for any other lock allocates.
   */
  private static final Object GATE = new Object();

  private static final Duration TIME_TO_REACH_GATE = Duration.ofMillis(300);
  private static final long REFILL_NANOS = Duration.ofMillis(500).toNanos();

  private static @Nullable Object ballast;

  private HeapExhaustion() {}

  /** Keeps the heap full for the given time, then frees it. */
  static void run(Duration length) {
    synchronized (GATE) {
      Patience.rest(TIME_TO_REACH_GATE);
      long end = System.nanoTime() + length.toNanos();
      // Call parkNanos once before the heap is full, because the JVM allocates when it links a
      // call.
      LockSupport.parkNanos(1);
      try {
        do {
          fill();
          LockSupport.parkNanos(REFILL_NANOS);
        } while (System.nanoTime() - end < 0);
      } finally {
        ballast = null;
      }
    }
  }

  /** Blocks while the heap is exhausted. */
  static void awaitEnd() {
    synchronized (GATE) {
      // Entering the monitor is the wait.
    }
  }

  private static void fill() {
    int size = 1 << 18;
    while (size > 0) {
      try {
        ballast = new Object[] {ballast, new byte[size]};
      } catch (OutOfMemoryError full) {
        size >>= 9;
      }
    }
  }
}
