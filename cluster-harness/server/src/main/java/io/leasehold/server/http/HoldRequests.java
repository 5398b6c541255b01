package io.leasehold.server.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.hold.RepeatableRequest;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.HoldAnswer;
import io.leasehold.server.wire.QueuedAnswer;
import io.leasehold.server.wire.ReleaseAnswer;
import io.leasehold.server.wire.RenewAnswer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the requests for leases that the caller renews. Confined to the event loop. */
final class HoldRequests {

  private static final int CONTENDED_MAX = 4_096;

  private final Holds holds;
  private final LeaseInspector inspector;
  private final HttpMeters meters;

  /** The leases for which an acquire has recently been denied, oldest first. */
  private final Set<String> contended = new LinkedHashSet<>();

  HoldRequests(Holds holds, LeaseInspector inspector, HttpMeters meters) {
    this.holds = holds;
    this.inspector = inspector;
    this.meters = meters;
  }

  /**
   * Denies a poll for a held lease with one read if it can. An attempt would also open and close a
   * session.
   */
  void acquire(Exchange exchange, LeaseSettings settings, Duration wait) {
    if (!wait.isZero() || settings.reclaim() || !contended.contains(settings.name())) {
      attempt(exchange, settings, wait);
      return;
    }
    exchange.then(
        inspector.find(settings.name()),
        (found, failure) -> {
          if (found == null || exchange.isDisconnected()) {
            failed(exchange, failure);
          } else if (found.isPresent() && isUnavailable(found.get())) {
            meters.acquireEnded("refused");
            exchange.answer(
                new AcquireAnswer(false, null, LeaseRoutes.holderOf(found.get()), null));
          } else {
            contended.remove(settings.name());
            attempt(exchange, settings, wait);
          }
        });
  }

  /** A revoked lease keeps its remaining time, even if its session has closed and so freed it. */
  private static boolean isUnavailable(LeaseStatus lease) {
    return !lease.remaining().isZero() && !lease.revoked();
  }

  private void attempt(Exchange exchange, LeaseSettings settings, Duration wait) {
    CompletableFuture<Optional<Hold>> attempt =
        holds.acquire(settings, wait, exchange.caller().identity());
    if (!wait.isZero()) {
      exchange.watchForDisconnect();
    }
    exchange.whenGone(() -> attempt.cancel(false));
    exchange.then(
        attempt,
        (hold, failure) -> {
          if (hold == null) {
            failed(exchange, failure);
          } else if (hold.isPresent()) {
            granted(exchange, settings, hold.get());
            if (exchange.isDisconnected()) {
              var _ = holds.release(settings.name(), hold.get().id());
            }
          } else {
            meters.acquireEnded("refused");
            if (contended.add(settings.name()) && contended.size() > CONTENDED_MAX) {
              contended.remove(contended.iterator().next());
            }
            AcquireRequest.deny(exchange, inspector);
          }
        });
  }

  /** A disconnect releases nothing, because a repeat may already have received the grant. */
  void acquire(
      Exchange exchange, LeaseSettings settings, Duration wait, RepeatableRequest repeatable) {
    CompletableFuture<Optional<Hold>> attempt =
        holds.acquire(settings, wait, exchange.caller().identity(), repeatable);
    exchange.whenGone(() -> attempt.cancel(false));
    exchange.then(
        attempt,
        (hold, failure) -> {
          if (hold == null) {
            failed(exchange, failure);
          } else if (hold.isPresent()) {
            granted(exchange, settings, hold.get());
          } else {
            meters.acquireEnded("refused");
            exchange.answer(new QueuedAnswer(false, !wait.isZero()));
          }
        });
  }

  private void failed(Exchange exchange, @Nullable Throwable failure) {
    if (exchange.isDisconnected()) {
      meters.acquireEnded("cancelled");
    } else {
      meters.acquireEnded("failed");
      exchange.refuse(Refusal.missing(failure));
    }
  }

  private void granted(Exchange exchange, LeaseSettings settings, Hold hold) {
    if (exchange.isDisconnected()) {
      meters.acquireEnded("cancelled");
      return;
    }
    meters.acquireEnded("granted");
    exchange.servesHolder();
    exchange.answer(
        new HoldAnswer(
            true,
            hold.fencingToken(),
            settings.ttl().toMillis(),
            hold.id(),
            hold.validity().toMillis()));
  }

  void renew(Exchange exchange, String name, String holdId) {
    CompletableFuture<Optional<Hold>> renewal = holds.renew(name, holdId);
    // Cancel when the caller disconnects, because retries would prolong a dead caller's lease.
    exchange.whenGone(() -> renewal.cancel(false));
    exchange.then(
        renewal,
        (hold, failure) -> {
          if (hold == null) {
            meters.renewalEnded("failed");
            exchange.refuse(Refusal.missing(failure));
          } else if (hold.isPresent()) {
            meters.renewalEnded("alive");
            exchange.servesHolder();
            exchange.answer(
                new RenewAnswer(true, hold.get().fencingToken(), hold.get().validity().toMillis()));
          } else {
            meters.renewalEnded("lost");
            exchange.answer(new RenewAnswer(false, null, null));
          }
        });
  }

  void release(Exchange exchange, String name, String holdId, boolean closeMayWait) {
    exchange.onSuccess(
        holds.release(name, holdId, closeMayWait),
        released -> exchange.answer(new ReleaseAnswer(released)));
  }
}
