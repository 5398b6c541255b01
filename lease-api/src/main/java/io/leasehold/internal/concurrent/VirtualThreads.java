package io.leasehold.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps the library's work off a caller's virtual thread. Once such a thread has parked, it waits
 * for a carrier for as long as the application computes, and keeps its locks and its place in their
 * queues.
 *
 * <p>A call costs one switch to a platform thread of the provider. A member's status, health and
 * administrative methods start a short-lived thread instead. The caller does the work itself only
 * after the provider has closed, or if the process lacks threads.
 */
public final class VirtualThreads {

  private VirtualThreads() {}

  /** Returns whether the calling thread is virtual. */
  public static boolean isCurrent() {
    return Thread.currentThread().isVirtual();
  }

  /**
   * Runs a short call on a platform thread and waits for it, ignoring interrupts. Uses the calling
   * thread if that is a platform thread, or if no other can be started.
   */
  public static <T> T callOnPlatform(Supplier<T> call) {
    return callOnPlatform(call, task -> Threads.daemon("lease-call", task).start());
  }

  /** As {@link #callOnPlatform(Supplier)}, but on a thread of {@code platform}. */
  public static <T> T callOnPlatform(Supplier<T> call, Executor platform) {
    if (!isCurrent()) {
      return call.get();
    }
    try {
      return CompletableFuture.supplyAsync(call, task -> executeOrRun(platform, task)).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
    }
  }

  private static void executeOrRun(Executor platform, Runnable task) {
    try {
      platform.execute(task);
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      task.run();
    }
  }
}
