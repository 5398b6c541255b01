package io.leasehold.harness.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.harness.wire.AcquireAnswer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One acquire over HTTP. A caller that hangs up before it was answered has acquired nothing: its
 * attempt is cancelled, and a grant that came all the same is given back, unless the hold was told
 * to another caller or another one is still waiting for it. Confined to the loop.
 */
final class AcquireCall {

  private static final long PENDING_INPUT_MILLIS = 2;
  private static final long LOOKUP_MILLIS_MAX = 1_500;

  private final Exchange exchange;
  private final Handles handles;
  private final LeaseInspector inspector;
  private final HttpMeters meters;

  AcquireCall(Exchange exchange, Handles handles, LeaseInspector inspector, HttpMeters meters) {
    this.exchange = exchange;
    this.handles = handles;
    this.inspector = inspector;
    this.meters = meters;
  }

  void start(LeaseSettings settings, Duration wait) {
    Handle handle = handles.enter(settings);
    CompletableFuture<Boolean> attempt;
    try {
      attempt = handle.lease.acquire(wait).toCompletableFuture();
    } catch (RuntimeException e) {
      handles.leave(handle);
      throw e;
    }
    exchange.whenGone(
        () -> {
          if (handle.toldToken == 0) {
            attempt.cancel(true);
          }
        });
    exchange.then(attempt, (granted, failure) -> ended(handle, settings, granted, failure));
  }

  /**
   * Lets the loop read what has come in before a grant is told: that the caller has hung up may be
   * waiting there, and a grant told to nobody would be renewed for ever.
   */
  private static <T> CompletableFuture<T> afterPendingInput(T value) {
    return new CompletableFuture<T>()
        .completeOnTimeout(value, PENDING_INPUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void ended(
      Handle handle,
      LeaseSettings settings,
      @Nullable Boolean granted,
      @Nullable Throwable failure) {
    if (failure != null || granted == null) {
      handles.leave(handle);
      meters.acquireEnded(exchange.isGone() ? "cancelled" : "failed");
      exchange.refuse(failure != null ? failure : new IllegalStateException("no response"));
    } else if (granted) {
      handle.grants++;
      exchange.then(
          lookUp(settings.name()).thenCompose(AcquireCall::afterPendingInput),
          (stored, none) -> {
            granted(handle, Objects.requireNonNullElse(stored, Optional.empty()));
            handles.leave(handle);
          });
    } else {
      handles.leave(handle);
      refused(settings);
    }
  }

  /**
   * Reads the lease for its TTL: a request that joins a hold, or a pending acquire, inherits that
   * one's. The grant stands even if this read fails.
   */
  private CompletableFuture<Optional<LeaseStatus>> lookUp(String name) {
    return CompletableFuture.completedFuture(name)
        .thenCompose(inspector::find)
        .orTimeout(LOOKUP_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .exceptionally(failure -> Optional.empty());
  }

  private void granted(Handle handle, Optional<LeaseStatus> stored) {
    OptionalLong token = handle.lease.fencingToken();
    if (exchange.isGone()) {
      meters.acquireEnded("cancelled");
      boolean isWanted =
          handle.callers > 1 || token.isEmpty() || handle.toldToken == token.getAsLong();
      if (!isWanted) {
        handles.enter(handle);
        exchange.then(handle.lease.release(), (done, failure) -> handles.leave(handle));
      }
    } else if (token.isEmpty()) {
      meters.acquireEnded("failed");
      exchange.refuse(
          Refusal.indeterminate(
              "the lease was granted, but released or lost before this response"));
    } else {
      meters.acquireEnded("granted");
      handle.toldToken = token.getAsLong();
      Optional<Long> ttlMillis =
          stored
              .filter(lease -> lease.fencingToken() == token.getAsLong())
              .map(lease -> lease.ttl().toMillis());
      exchange.answer(new AcquireAnswer(true, token.getAsLong(), null, ttlMillis.orElse(null)));
    }
  }

  /** The "no" is certain already; who has the lease is looked up for the caller's convenience. */
  private void refused(LeaseSettings settings) {
    meters.acquireEnded("refused");
    if (exchange.isGone()) {
      return;
    }
    exchange.then(
        inspector.find(settings.name()),
        (found, failure) ->
            exchange.answer(
                new AcquireAnswer(
                    false,
                    null,
                    found == null ? null : found.map(LeaseRoutes::holderOf).orElse(null))));
  }
}
