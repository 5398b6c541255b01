package io.leasehold.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Retries a step after an {@link OutOfMemoryError}. Used for the few steps that no other mechanism
 * would repeat.
 */
public final class FullHeap {

  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  static {
    // Call pause once while memory is available: the JVM allocates when it first links a call.
    pause(0);
  }

  private FullHeap() {}

  /** Returns an action that repeats a step, blocking its thread, until there is memory for it. */
  public static Runnable retrying(Runnable step) {
    return () -> {
      while (true) {
        try {
          step.run();
          return;
        } catch (OutOfMemoryError full) {
          pause(RETRY_NANOS);
        }
      }
    };
  }

  private static void pause(long nanos) {
    LockSupport.parkNanos(nanos);
  }
}
