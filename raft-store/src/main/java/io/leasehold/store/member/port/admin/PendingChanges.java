package io.leasehold.store.member.port.admin;

import io.leasehold.store.protocol.ProposeException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fails the administrative changes that are still pending when the node closes. The closed node's
 * timer drops their retries, so they would never complete. Thread-safe.
 */
final class PendingChanges {

  private final Map<Object, CompletableFuture<?>> pending = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** Returns a stage that completes with the change, or fails on {@link #close}. */
  <T> CompletionStage<T> track(CompletionStage<T> change) {
    CompletableFuture<T> result = change.toCompletableFuture().copy();
    Object key = new Object();
    pending.put(key, result);
    var _ = result.whenComplete((_, _) -> pending.remove(key));
    if (closed) {
      close();
    }
    return result;
  }

  void close() {
    closed = true;
    for (CompletableFuture<?> change : pending.values()) {
      change.completeExceptionally(
          new ProposeException(
              "the node was closed before the change ended; check the status on another member, and retry there",
              false,
              null));
    }
  }
}
