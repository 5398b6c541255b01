package io.leasehold.concurrent;

import io.leasehold.Internal;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Protects the few steps that nothing else would repeat if a full heap dropped them.
 *
 * @hidden
 */
@Internal
public final class FullHeap {

  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  static {
    pause(0); // links the calls now, which takes memory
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
