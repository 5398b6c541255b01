package io.leasehold.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes single-use work restartable. Each start creates a new run, which begins only after the
 * previous one has ended. Thread-safe; no lock is held while a run starts or stops.
 */
public final class Restartable {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(Restartable.class);

  /** Work that has started. */
  public interface Run {
    /** Stops the work, and completes once it has ended. Must be idempotent. */
    CompletionStage<Void> shutdown();
  }

  private final Object lock = new Object();
  private final String name;
  private final Supplier<Run> starter;
  private @Nullable Start last;
  private long calls;
  private volatile boolean closed;

  /** Creates a stopped instance. The name appears in the log. */
  public Restartable(String name, Supplier<Run> starter) {
    this.name = name;
    this.starter = starter;
  }

  /**
   * Starts a run, unless one is started or this is closed. The starter's exception is thrown, or
   * logged if the start had to wait for the previous run.
   */
  public void start() {
    Start previous;
    Start next = new Start();
    synchronized (lock) {
      calls++;
      previous = last;
      if (closed || isStarted()) {
        return;
      }
      next.awaited = previous;
      last = next;
    }
    if (previous == null || previous.ended.isDone()) {
      next.begin();
    } else {
      var _ =
          previous
              .ended
              .thenRun(next::begin)
              .exceptionally(failure -> {
                LOGGER.log(
                    System.Logger.Level.WARNING, "Cannot restart " + name, Futures.unwrap(failure));
                return null;
              });
    }
  }

  /** Stops the run, or withdraws a waiting start. Completes once all runs so far have ended. */
  public CompletionStage<Void> stop() {
    Start current;
    synchronized (lock) {
      calls++;
      current = last;
      if (current == null) {
        return CompletableFuture.completedStage(null);
      }
      current.stopRequested = true;
      if (current.awaited != null) {
        // Forget a waiting start. A chain of them would end recursively, and overflow the stack.
        current = current.awaited;
        last = current;
      }
    }
    current.stopIfRequested();
    return current.ended.minimalCompletionStage();
  }

  /** Like {@link #stop}, but permanent. */
  public CompletionStage<Void> close() {
    closed = true;
    return stop();
  }

  /** Returns an action that starts a run, unless there has been a start or a stop since now. */
  public Runnable restartUnlessUsed() {
    long seen = calls();
    return () -> {
      if (calls() == seen) {
        start();
      }
    };
  }

  private long calls() {
    synchronized (lock) {
      return calls;
    }
  }

  /** Returns whether a start was accepted and no stop has followed. */
  public boolean isStarted() {
    synchronized (lock) {
      return last != null && !last.stopRequested;
    }
  }

  public String name() {
    return name;
  }

  /** Returns whether {@link #close} was called. */
  public boolean isClosed() {
    return closed;
  }

  /** One accepted call of {@link #start}. */
  private final class Start {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean stopRequested;
    private volatile @Nullable Run run;

    /** The previous start, until this one begins. Guarded by the lock. */
    private @Nullable Start awaited;

    void begin() {
      synchronized (lock) {
        awaited = null;
      }
      try {
        if (!stopRequested) {
          run = starter.get();
          stopIfRequested();
        }
      } finally {
        if (run == null) {
          stopRequested = true;
          ended.complete(null);
        }
      }
    }

    void stopIfRequested() {
      Run begun = run;
      if (stopRequested && begun != null) {
        var _ = begun.shutdown().thenRun(() -> ended.complete(null));
      }
    }
  }
}
