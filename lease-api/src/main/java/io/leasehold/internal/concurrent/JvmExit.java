package io.leasehold.internal.concurrent;

import io.leasehold.Subscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one shutdown hook of all providers. It is installed only while it has an action, so that it
 * does not retain an undeployed application. Thread-safe.
 */
public final class JvmExit {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(JvmExit.class);
  static final String NAME = "lease-shutdown";

  private static final Map<Object, Supplier<? extends CompletionStage<?>>> ACTIONS =
      new LinkedHashMap<>();
  private static @Nullable Thread hook;
  private static volatile boolean begun;

  private JvmExit() {}

  /**
   * Registers an action, unless the exit {@linkplain #hasBegun has begun}.
   *
   * @param action must not block. The exit waits for its stage, which must limit itself
   */
  public static synchronized Subscription register(Supplier<? extends CompletionStage<?>> action) {
    if (hook == null && !begun) {
      Thread thread = Threads.sharedDaemon(NAME, JvmExit::run);
      try {
        Runtime.getRuntime().addShutdownHook(thread);
        hook = thread;
      } catch (IllegalStateException exiting) {
        begun = true;
      }
    }
    if (begun) {
      return () -> {};
    }
    Object key = new Object();
    ACTIONS.put(key, action);
    return () -> remove(key);
  }

  /** Like {@link #register}, for an action that blocks. */
  public static Subscription registerBlocking(Runnable action) {
    return register(() ->
        CompletableFuture.runAsync(
            action,
            task -> {
              if (!tryStart(task)) {
                task.run();
              }
            }));
  }

  /** Starts a thread of the exit, or returns false if the process is at its limit of threads. */
  static boolean tryStart(Runnable task) {
    return Threads.tryStart(Threads.sharedDaemon(NAME, task));
  }

  /** Returns whether the JVM is exiting. Exact after a call of {@link #register}. */
  public static boolean hasBegun() {
    return begun;
  }

  /** Returns whether a thread is inside {@code System.exit}, so that its work cannot continue. */
  public static boolean isCalledBy(@Nullable Thread thread) {
    return begun && thread != null && Threads.isInExit(thread);
  }

  private static synchronized void remove(Object key) {
    Thread installed = hook;
    if (ACTIONS.remove(key) != null && ACTIONS.isEmpty() && installed != null) {
      hook = null;
      try {
        Runtime.getRuntime().removeShutdownHook(installed);
      } catch (IllegalStateException exiting) {
        begun = true;
      }
    }
  }

  private static synchronized List<Supplier<? extends CompletionStage<?>>> begin() {
    begun = true;
    return List.copyOf(ACTIONS.values());
  }

  private static void run() {
    for (CompletableFuture<?> ended : begin().stream().map(JvmExit::start).toList()) {
      try {
        ended.join();
      } catch (RuntimeException e) {
        LOGGER.log(System.Logger.Level.WARNING, "A step of the JVM's exit failed", e);
      }
    }
    LogQueue.SHARED.flush();
  }

  private static CompletableFuture<?> start(Supplier<? extends CompletionStage<?>> action) {
    return CompletableFuture.completedFuture(action).thenCompose(it -> it.get().thenRun(() -> {}));
  }
}
