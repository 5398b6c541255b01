package io.leasehold.server.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.server.wire.AcquireAnswer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One acquire request. If the client disconnects before the response, the attempt is cancelled. A
 * grant that still arrives, or that arrives after the client's identity was removed, is released,
 * unless another client has received its fencing token or is waiting for it. Confined to the event
 * loop.
 */
final class AcquireRequest {

  private static final long PENDING_INPUT_MILLIS = 2;
  private static final long LOOKUP_TIMEOUT_MILLIS = 1_500;

  private final Exchange exchange;
  private final Handles handles;
  private final LeaseInspector inspector;
  private final HttpMeters meters;
  private long releasesBefore;

  AcquireRequest(Exchange exchange, Handles handles, LeaseInspector inspector, HttpMeters meters) {
    this.exchange = exchange;
    this.handles = handles;
    this.inspector = inspector;
    this.meters = meters;
  }

  void start(LeaseSettings settings, Duration wait, boolean releaseOnShutdown) {
    Handle handle = handles.retain(settings, exchange);
    handle.lastAcquire = Math.max(handle.lastAcquire, exchange.arrival());
    releasesBefore = handle.releases;
    handle.protect(releaseOnShutdown);
    CompletableFuture<Boolean> attempt;
    try {
      attempt = handle.lease.acquire(wait).toCompletableFuture();
    } catch (RuntimeException e) {
      handles.release(handle, exchange);
      throw e;
    }
    exchange.watchForDisconnect();
    exchange.whenGone(() -> {
      if (handle.reportedToken == 0) {
        attempt.cancel(true);
      }
    });
    exchange.then(attempt, (granted, failure) -> completed(handle, settings, granted, failure));
  }

  /**
   * Delays a response so that the event loop can notice a pending disconnect. A grant that no
   * client received would be renewed forever.
   */
  private static <T> CompletableFuture<T> afterPendingInput(T value) {
    return new CompletableFuture<T>()
        .completeOnTimeout(value, PENDING_INPUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void completed(
      Handle handle,
      LeaseSettings settings,
      @Nullable Boolean granted,
      @Nullable Throwable failure) {
    if (failure != null || granted == null) {
      handles.release(handle, exchange);
      meters.acquireEnded(exchange.isDisconnected() ? "cancelled" : "failed");
      exchange.refuse(failure != null ? failure : new IllegalStateException("no response"));
    } else if (granted) {
      handle.grants++;
      exchange.then(
          lookUp(settings.name()).thenCompose(AcquireRequest::afterPendingInput),
          (stored, _) -> {
            granted(handle, Objects.requireNonNullElse(stored, Optional.empty()));
            handles.release(handle, exchange);
          });
    } else {
      handles.release(handle, exchange);
      meters.acquireEnded("refused");
      deny(exchange, inspector);
    }
  }

  /**
   * Reads the lease's actual TTL, because a request that joins a hold or a pending acquire inherits
   * that TTL. A failed read does not affect the grant.
   */
  private CompletableFuture<Optional<LeaseStatus>> lookUp(String name) {
    return CompletableFuture.completedFuture(name)
        .thenCompose(inspector::find)
        .orTimeout(LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionally(_ -> Optional.empty());
  }

  private void granted(Handle handle, Optional<LeaseStatus> stored) {
    OptionalLong token = handle.lease.fencingToken();
    if (exchange.isDisconnected()) {
      meters.acquireEnded("cancelled");
    } else if (exchange.caller().hasRemovedIdentity()) { // It could never release the lease.
      meters.acquireEnded("failed");
      exchange.refuse(HttpAccess.unauthorized(exchange.response()));
    } else if (token.isEmpty() || handle.releases > releasesBefore) {
      // After a release, the token is that of a later acquire, whose caller may have gone.
      meters.acquireEnded("failed");
      exchange.refuse(
          Refusal.indeterminate(
              "the lease was granted, but released or lost before this response"));
    } else {
      meters.acquireEnded("granted");
      handle.reportedToken = token.getAsLong();
      Optional<Long> ttlMillis =
          stored
              .filter(lease -> lease.fencingToken() == token.getAsLong())
              .map(lease -> lease.ttl().toMillis());
      exchange.answer(new AcquireAnswer(true, token.getAsLong(), null, ttlMillis.orElse(null)));
    }
  }

  /** The denial is final. Looking up the holder is best effort. */
  static void deny(Exchange exchange, LeaseInspector inspector) {
    if (exchange.isDisconnected()) {
      return;
    }
    exchange.then(
        inspector.find(exchange.name()),
        (found, _) ->
            exchange.answer(
                new AcquireAnswer(
                    false,
                    null,
                    found == null ? null : found.map(LeaseRoutes::holderOf).orElse(null),
                    null)));
  }
}
