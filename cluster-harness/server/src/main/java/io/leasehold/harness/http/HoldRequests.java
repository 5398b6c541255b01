package io.leasehold.harness.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.harness.wire.HoldAnswer;
import io.leasehold.harness.wire.ReleaseAnswer;
import io.leasehold.harness.wire.RenewAnswer;
import io.leasehold.raft.internal.hold.Hold;
import io.leasehold.raft.internal.hold.Holds;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the requests for leases that the caller renews. Confined to the event loop. */
final class HoldRequests {

  private final Holds holds;
  private final LeaseInspector inspector;
  private final HttpMeters meters;

  HoldRequests(Holds holds, LeaseInspector inspector, HttpMeters meters) {
    this.holds = holds;
    this.inspector = inspector;
    this.meters = meters;
  }

  /** Returns a stage that completes when the request no longer waits for the lease. */
  CompletionStage<?> acquire(Exchange exchange, LeaseSettings settings, Duration wait) {
    CompletableFuture<Optional<Hold>> attempt = holds.acquire(settings, wait);
    exchange.whenGone(() -> attempt.cancel(false));
    exchange.then(
        attempt,
        (hold, failure) -> {
          if (hold == null) {
            meters.acquireEnded(exchange.isDisconnected() ? "cancelled" : "failed");
            exchange.refuse(Refusal.missing(failure));
          } else if (hold.isPresent()) {
            granted(exchange, settings, hold.get());
          } else {
            meters.acquireEnded("refused");
            AcquireRequest.deny(exchange, inspector);
          }
        });
    return attempt;
  }

  private void granted(Exchange exchange, LeaseSettings settings, Hold hold) {
    if (exchange.isDisconnected()) {
      meters.acquireEnded("cancelled");
      var unused = holds.release(settings.name(), hold.id());
      return;
    }
    meters.acquireEnded("granted");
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
            exchange.answer(
                new RenewAnswer(true, hold.get().fencingToken(), hold.get().validity().toMillis()));
          } else {
            meters.renewalEnded("lost");
            exchange.answer(new RenewAnswer(false, null, null));
          }
        });
  }

  void release(Exchange exchange, String name, String holdId) {
    exchange.onSuccess(
        holds.release(name, holdId), released -> exchange.answer(new ReleaseAnswer(released)));
  }
}
