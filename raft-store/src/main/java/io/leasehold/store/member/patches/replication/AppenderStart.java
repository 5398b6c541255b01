package io.leasehold.store.member.patches.replication;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.member.patches.RatisNames;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Defers the start of an appender while the process has no thread to spare. Ratis would not start
 * this appender or the following ones, and would wait forever for its end. Thread-safe.
 */
final class AppenderStart {

  private @Nullable Thread deferred;

  synchronized void start(LogAppenderBase appender, Runnable start) {
    try {
      start.run();
    } catch (OutOfMemoryError e) {
      if (!Threads.isShortage(e)) {
        throw e;
      }
      deferred = threadOf(appender).orElseThrow(() -> e);
    }
  }

  /** Retries a deferred start, and returns whether there was one. */
  synchronized boolean resume() {
    if (deferred == null) {
      return false;
    }
    if (Threads.tryStart(deferred)) {
      deferred = null;
    }
    return true;
  }

  synchronized CompletableFuture<LifeCycle.State> stop(
      Supplier<CompletableFuture<LifeCycle.State>> stop) {
    CompletableFuture<LifeCycle.State> stopped = stop.get();
    if (deferred != null) {
      deferred = null;
      stopped.complete(LifeCycle.State.CLOSED);
    }
    return stopped;
  }

  private static Optional<Thread> threadOf(LogAppenderBase appender) {
    try {
      Object daemon = RatisNames.APPENDER_DAEMON.get(appender);
      return Optional.of((Thread) RatisNames.APPENDER_THREAD.get(daemon));
    } catch (ReflectiveOperationException _) {
      return Optional.empty(); // RatisNames has warned.
    }
  }
}
