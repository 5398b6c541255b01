package io.leasehold.internal.concurrent;

import static java.util.Objects.requireNonNull;

import io.leasehold.Subscription;
import io.leasehold.internal.text.DurationFormat;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link io.leasehold.LeaseProvider#beforeClose} for provider authors: tracks the work
 * that must stop before leases are released. Thread-safe.
 */
public final class BeforeClose {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(BeforeClose.class);

  private final Object lock = new Object();
  private final Set<Entry> entries = new LinkedHashSet<>();
  private final AtomicLong longestTtlNanos = new AtomicLong();
  private @Nullable CompletableFuture<Void> stopped;

  /** Raises the {@link #limit()} to at least the TTL of a requested lease. */
  public void allow(Duration ttl) {
    longestTtlNanos.accumulateAndGet(ttl.toNanos(), Math::max);
  }

  /** Returns the timeout for stopping all work, which is the longest TTL requested. */
  public Duration limit() {
    return Duration.ofNanos(longestTtlNanos.get());
  }

  /** Registers a stop action. It runs immediately if {@link #begin()} was already called. */
  public Subscription add(Supplier<? extends CompletionStage<?>> stop) {
    Entry entry = new Entry(requireNonNull(stop, "stop"));
    synchronized (lock) {
      if (stopped == null) {
        entries.add(entry);
        return () -> remove(entry);
      }
    }
    CompletableFuture<?> unusedEnd = entry.stop();
    return () -> {};
  }

  private void remove(Entry entry) {
    synchronized (lock) {
      entries.remove(entry);
    }
  }

  /**
   * Runs the stop actions, on the first call only. The result completes when all work has stopped,
   * and never fails.
   */
  public CompletableFuture<Void> begin() {
    CompletableFuture<Void> all;
    List<Entry> due;
    synchronized (lock) {
      if (stopped != null) {
        return stopped.copy();
      }
      all = new CompletableFuture<>();
      stopped = all;
      due = List.copyOf(entries);
    }
    CompletableFuture<Void> unusedEnd =
        CompletableFuture.allOf(due.stream().map(Entry::stop).toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> all.complete(null));
    return all.copy();
  }

  /**
   * Calls {@link #begin()} and waits for up to {@link #limit()}. Concurrent callers also wait. An
   * interrupt is preserved and does not shorten the wait.
   */
  public void run() {
    if (!Futures.awaitUninterruptibly(begin(), limit())) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "Work under a lease has not stopped within "
              + DurationFormat.exact(limit())
              + "; the provider is closed, and its leases are left to expire");
    }
  }

  /**
   * Returns whether {@link #begin()} was called and all registered work has stopped. If not, a
   * closing provider must leave its leases to expire instead of releasing them.
   */
  public boolean hasStopped() {
    synchronized (lock) {
      return stopped != null && stopped.isDone();
    }
  }

  /** A registration, compared by identity. */
  private static final class Entry {
    private final Supplier<? extends CompletionStage<?>> action;

    Entry(Supplier<? extends CompletionStage<?>> action) {
      this.action = action;
    }

    CompletableFuture<?> stop() {
      try {
        return action.get().toCompletableFuture().handle((done, failure) -> logged(failure));
      } catch (RuntimeException | Error failure) {
        return CompletableFuture.completedFuture(logged(failure));
      }
    }

    private static boolean logged(@Nullable Throwable failure) {
      if (failure != null) {
        LOGGER.log(System.Logger.Level.WARNING, "A beforeClose action failed", failure);
      }
      return failure == null;
    }
  }
}
