package io.leasehold.pekko;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.Lease;
import io.leasehold.LeaseLost;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.text.Quoted;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Routes losses to Pekko's callbacks. A Pekko callback applies to one grant, whereas a {@link
 * Lease#onLost} handler applies to all. Thread-safe; callbacks run outside the lock.
 */
final class LossCallbacks {

  /** A loss waits for the TTL divided by this, which is a quarter of the safety margin. */
  private static final int WAIT_DIVISOR = 20;

  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private final Lease lease;
  private final LoggingAdapter log;
  private final Object lock = new Object();

  /** Keyed by fencing token. An entry is removed on loss or release. */
  @GuardedBy("lock")
  private final Map<Long, Callback> callbacks = new HashMap<>();

  @GuardedBy("lock")
  private @Nullable Subscription subscription;

  LossCallbacks(Lease lease, LoggingAdapter log) {
    this.lease = lease;
    this.log = log;
  }

  /** Subscribes to losses. Call it before the acquire. */
  void open() {
    synchronized (lock) {
      if (subscription == null) {
        subscription = lease.onLost(this::lost);
      }
    }
  }

  /**
   * Sets the callback for the current grant, replacing any earlier one. It is called at most once.
   *
   * @param result the acquire's stage, which this thread completes next; the callback waits for it
   * @param resultDelivered completes after that stage's dependent actions. They may block, so the
   *     callback waits for them only briefly
   * @return whether the lease is held
   */
  boolean put(
      Consumer<Optional<Throwable>> callback,
      CompletionStage<?> result,
      CompletionStage<?> resultDelivered) {
    synchronized (lock) {
      // If the grant is still valid, its loss handler has not run yet and will find the callback.
      OptionalLong token = lease.fencingToken();
      if (token.isPresent()) {
        callbacks.put(
            token.getAsLong(),
            new Callback(
                callback, result, resultDelivered.toCompletableFuture(), Thread.currentThread()));
      }
      return token.isPresent();
    }
  }

  /** Drops all callbacks on release. */
  void clear() {
    synchronized (lock) {
      callbacks.clear();
    }
  }

  /** Drops all callbacks and unsubscribes. */
  void close() {
    synchronized (lock) {
      callbacks.clear();
      if (subscription != null) {
        subscription.close();
        subscription = null;
      }
    }
  }

  private void lost(LeaseLost lost) {
    Callback callback;
    synchronized (lock) {
      callback = callbacks.remove(lost.fencingToken());
    }
    if (callback != null) {
      CompletionStage<Void> unusedAfterwards =
          awaitDelivery(callback).thenRun(() -> invoke(callback.receiver(), lost));
    }
  }

  /** Returns the stage that the callback must still follow. */
  private CompletionStage<?> awaitDelivery(Callback callback) {
    CompletableFuture<?> delivered = callback.resultDelivered();
    // With a direct executor, a dependent action can cause the loss on its own thread.
    if (callback.deliveringThread() == Thread.currentThread()
        || Futures.awaitUninterruptibly(delivered, waitLimit())) {
      return delivered;
    }
    return callback.result();
  }

  private Duration waitLimit() {
    Duration limit = lease.settings().ttl().dividedBy(WAIT_DIVISOR);
    return limit.compareTo(WAIT_MAX) < 0 ? limit : WAIT_MAX;
  }

  private void invoke(Consumer<Optional<Throwable>> receiver, LeaseLost lost) {
    try {
      receiver.accept(
          Optional.of(
              new LeaseException(
                  "%s: lease '%s' of '%s', fencing token %s: %s"
                      .formatted(
                          lost.reason(),
                          lost.lease(),
                          lost.owner(),
                          lost.fencingToken(),
                          lost.message()))));
    } catch (RuntimeException thrown) {
      log.error(thrown, "The loss callback of lease [{}] failed", Quoted.line(lost.lease()));
    }
  }

  private record Callback(
      Consumer<Optional<Throwable>> receiver,
      CompletionStage<?> result,
      CompletableFuture<?> resultDelivered,
      Thread deliveringThread) {}
}
