package io.leasehold.internal.claims;

import io.leasehold.LeaseLimits;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.internal.concurrent.FullHeap;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.concurrent.ShutdownSafeLogger;
import io.leasehold.internal.provider.Callbacks;
import io.leasehold.internal.provider.HoldTable;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One provider's client of a {@link ClaimStore}. Owns the lock that guards all lease state, and
 * runs requests and callbacks outside it. Methods require the lock unless marked thread-safe.
 */
final class LeaseClient {

  private static final System.Logger LOGGER = ShutdownSafeLogger.of(StoreLeases.class);

  private final Object lock = new Object();
  private final ClaimStore store;
  private final Ticker ticker;
  private final Timer timer;
  private final Callbacks callbacks;
  private final Executor sender;
  private final Executor watcher;
  private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
  private final HoldTable<LeaseState> states = new HoldTable<>();
  private final Set<BackgroundRelease> pendingReleases = new LinkedHashSet<>();
  private final CompletableFuture<Void> allReleased = new CompletableFuture<>();
  private final OutageLog outageLog;
  private boolean closed;

  /** The time that the ticker has missed in machine suspends. */
  private final AtomicLong suspendedNanos = new AtomicLong();

  LeaseClient(
      ClaimStore store,
      Ticker ticker,
      Timer timer,
      Callbacks callbacks,
      Executor sender,
      Executor watcher) {
    this.store = store;
    this.ticker = ticker;
    this.timer = timer;
    this.callbacks = callbacks;
    this.sender = sender;
    this.watcher = watcher;
    this.outageLog = new OutageLog(ticker);
  }

  OutageLog outageLog() {
    return outageLog;
  }

  ClaimStore store() {
    return store;
  }

  HoldTable<LeaseState> states() {
    assert Thread.holdsLock(lock) : "the client's lock must be held";
    return states;
  }

  /** Thread-safe. */
  long nanos() {
    return ticker.nanos() + suspendedNanos.get();
  }

  /**
   * Counts a machine suspend towards all deadlines, including those of requests in flight. Then
   * reports the losses, and sends the renewals that are due.
   */
  void suspended(Duration duration) {
    // No grant outlasts the longest TTL, and a wall clock can jump by more than a long can hold.
    suspendedNanos.addAndGet(Collections.min(List.of(duration, LeaseLimits.TTL_MAX)).toNanos());
    for (LeaseState state : states.inUse()) {
      Grant held = state.grant();
      if (held != null) {
        held.onTimer();
      }
    }
  }

  /**
   * Runs an action under the lock, then dispatches its requests and callbacks after unlocking.
   * Thread-safe.
   */
  <T> T call(Supplier<T> action) {
    try {
      synchronized (lock) {
        return action.get();
      }
    } finally {
      // Also after a failure, because the action may have queued a loss.
      if (!Thread.holdsLock(lock)) {
        dispatch();
      }
    }
  }

  private void dispatch() {
    try {
      for (Runnable next = requests.poll(); next != null; next = requests.poll()) {
        next.run();
      }
    } finally {
      callbacks.start(timer);
    }
  }

  /** As {@link #call}, without a result. Thread-safe. */
  void run(Runnable action) {
    boolean unusedResult =
        call(() -> {
          action.run();
          return true;
        });
  }

  /** Queues a call of the store, which goes to the sender after unlocking. */
  private void send(Runnable request) {
    requests.add(() -> sender.execute(request));
  }

  /**
   * Queues the opening or closing of a watch. jetcd does both on the calling thread and under a
   * lock, so they must not share a thread with renewals.
   */
  void changeWatch(Runnable change) {
    requests.add(() -> watcher.execute(change));
  }

  /** Sends a request to the store and handles the response under the lock. */
  <R> void ask(
      Supplier<CompletionStage<R>> request, Consumer<R> onResponse, Consumer<Throwable> failed) {
    send(() -> {
      CompletionStage<?> unusedDependent =
          started(request)
              .whenComplete((result, failure) ->
                  run(() -> {
                    if (failure == null) {
                      onResponse.accept(result);
                    } else {
                      failed.accept(Futures.unwrap(failure));
                    }
                  }));
    });
  }

  private static <R> CompletionStage<R> started(Supplier<CompletionStage<R>> request) {
    try {
      return request.get();
    } catch (RuntimeException | Error notSent) {
      return CompletableFuture.failedFuture(notSent);
    }
  }

  /** Runs a task under the lock later. */
  Timer.Cancellable schedule(Duration delay, Runnable task) {
    return timer.schedule(delay, () -> run(task));
  }

  /**
   * Schedules an idempotent task for the given {@link #nanos()} reading. The task is repeated if
   * the heap is full, so that no deadline check is dropped.
   */
  Timer.Cancellable scheduleAt(long nanos, Runnable task) {
    return timer.schedule(
        Duration.ofNanos(Math.max(0, nanos - nanos())), FullHeap.retrying(() -> run(task)));
  }

  /** Queues a user callback to run after unlocking. */
  void later(Runnable callback) {
    callbacks.add(callback);
  }

  /** Logs a background failure at DEBUG. */
  static void logDebug(String what, Throwable failure) {
    LOGGER.log(System.Logger.Level.DEBUG, what, failure);
  }

  /** Returns the exception for new requests once closed; empty until then. */
  Optional<LeaseUnavailableException> refusal() {
    return closed
        ? Optional.of(new LeaseUnavailableException("the provider is closed"))
        : Optional.empty();
  }

  void begun(BackgroundRelease giveBack) {
    pendingReleases.add(giveBack);
  }

  void ended(BackgroundRelease giveBack) {
    pendingReleases.remove(giveBack);
    settle();
  }

  private void settle() {
    if (closed && pendingReleases.isEmpty()) {
      // Safe under the lock: only the closing thread depends on this future.
      allReleased.complete(null);
    }
  }

  /**
   * Rejects new requests, ends all grants, and starts the releases that their holders asked for.
   *
   * @param workStopped if false, all held leases are left to expire
   * @return completes when all releases have ended
   */
  CompletableFuture<Void> close(boolean workStopped) {
    if (!closed) {
      closed = true;
      states.inUse().forEach(state -> state.close(workStopped));
      settle();
    }
    return allReleased;
  }

  /** Abandons the releases that are still pending. */
  void abandon() {
    List.copyOf(pendingReleases).forEach(BackgroundRelease::abandon);
  }
}
