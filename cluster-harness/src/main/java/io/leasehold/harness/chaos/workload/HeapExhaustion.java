package io.leasehold.harness.chaos.workload;

import io.leasehold.harness.process.Patience;
import io.leasehold.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Fills this process' heap for a while. The workload's threads wait meanwhile, because a history
 * with missing events could not be checked; the library's threads keep running.
 *
 * <p>One thread fills the heap and another frees it. On a full heap, a single allocation can wait
 * for most of a minute behind the full collections that other threads cause.
 */
final class HeapExhaustion {

  /**
   * Locked while the heap is full, to block the workload's threads. It is a monitor, because
   * waiting for any other lock allocates.
   */
  private static final Object GATE = new Object();

  private static final Duration TIME_TO_REACH_GATE = Duration.ofMillis(300);
  private static final long REFILL_NANOS = Duration.ofMillis(500).toNanos();

  private static final long FILL_NANOS_MAX = Duration.ofSeconds(15).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  private volatile boolean full;
  private volatile boolean ended;
  private @Nullable Object ballast;

  private HeapExhaustion() {}

  /** Frees the heap after the given time, or later if filling it takes longer, up to a limit. */
  static void run(Duration length) {
    // Rehearse while there is memory, because the JVM allocates when it links a call.
    new HeapExhaustion().freeAfter(POLL_NANOS, POLL_NANOS);
    synchronized (GATE) {
      Patience.rest(TIME_TO_REACH_GATE);
      long nanos = length.toNanos();
      HeapExhaustion heap = new HeapExhaustion();
      Threads.daemon("heap-filler", heap::keepFull).start();
      heap.freeAfter(FILL_NANOS_MAX, nanos);
    }
  }

  /** Blocks while the heap is exhausted. */
  static void awaitEnd() {
    synchronized (GATE) {
      // Entering the monitor is the wait.
    }
  }

  /** Allocates nothing. */
  private void freeAfter(long fillNanosMax, long nanosMin) {
    long start = System.nanoTime();
    while (!full && System.nanoTime() - start < fillNanosMax) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    while (System.nanoTime() - start < nanosMin) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    synchronized (this) {
      ended = true;
      ballast = null;
    }
  }

  private void keepFull() {
    while (!ended) {
      int size = 1 << 18;
      while (size > 0 && !ended) {
        try {
          retain(new Object[] {this, new byte[size]});
        } catch (OutOfMemoryError _) {
          size >>= 9;
        }
      }
      full = true;
      LockSupport.parkNanos(REFILL_NANOS);
    }
  }

  /** Links a node after its allocation, so that a waiting allocation keeps no ballast reachable. */
  private synchronized void retain(Object[] node) {
    if (ballast != null) {
      node[0] = ballast;
    }
    ballast = node;
  }
}
