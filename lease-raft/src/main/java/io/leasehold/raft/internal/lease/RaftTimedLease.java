package io.leasehold.raft.internal.lease;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.LeaseException;
import io.leasehold.LeaseLimits;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.Arguments;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.time.Ticks;
import io.leasehold.raft.internal.lease.TimedCalls.PendingCall;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.TimedSession;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A timed lease, stored as an ordinary lease in a {@link TimedSession} of its own.
 *
 * <p>A grant's TTL cannot change, so a new duration needs a new grant. A newer session reclaims the
 * lease, which is atomic and bypasses the queue. Acquiring again in the same session would hand the
 * lease to the first waiter. Reclaiming would also undo a revocation, so a read checks for one
 * first.
 *
 * <p>Operations run one at a time, each until the store responds, even if its caller has timed out.
 * The next operation therefore always knows which session holds the lease. Thread-safe; the state
 * is confined to the strand.
 */
final class RaftTimedLease implements TimedLease {

  private final TimedCalls calls;
  private final ClientRuntime runtime;
  private final ClientContext client;
  private final String name;
  private final String owner;
  private final String meterTag;
  private CompletionStage<Boolean> lastOperation = completedFuture(true);
  private @Nullable TimedGrant grant;

  private record TimedGrant(TimedSession session, long token, Duration ttl) {}

  RaftTimedLease(TimedCalls calls, ClientContext client, String name, String owner) {
    this.calls = calls;
    this.client = client;
    this.runtime = client.runtime();
    this.name = name;
    this.owner = owner;
    this.meterTag = Ticks.meterTag(name, owner);
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration duration) {
    Arguments.check("duration", LeaseLimits.faultInTtl(duration));
    var measure = new CallMetrics.OfAcquire(client, meterTag, false, runtime.nowNanos());
    CompletionStage<Boolean> result =
        calls.call(
            name,
            call ->
                enqueue(() ->
                    inNewSession(call, duration, session -> acquireIn(session, duration, call))));
    var _ =
        result.whenComplete((held, failure) -> {
          if (failure == null || Futures.unwrap(failure) instanceof LeaseException) {
            measure.answered(held, failure == null ? null : Futures.unwrap(failure));
          } else {
            measure.endedByOwner();
          }
        });
    // Returns the call's own future, because cancelling a dependent stage would not cancel the
    // call.
    return result;
  }

  @Override
  public CompletionStage<Boolean> expireAfter(Duration duration) {
    Arguments.check("duration", LeaseLimits.faultInTtl(duration));
    return calls.call(name, call -> enqueue(() -> changeExpiry(duration, call)));
  }

  @Override
  public CompletionStage<Void> release() {
    long calledNanos = runtime.nowNanos();
    return calls
        .call(
            name,
            call -> {
              call.mayTakeEffect();
              return enqueue(this::dropGrant);
            })
        .whenComplete((held, failure) ->
            new CallMetrics.OfRelease(client, meterTag, Boolean.TRUE.equals(held), calledNanos)
                .answered(null, failure))
        .thenAccept(_ -> {});
  }

  private CompletionStage<Boolean> enqueue(Supplier<CompletionStage<Boolean>> operation) {
    lastOperation = lastOperation.exceptionally(_ -> false).thenCompose(_ -> operation.get());
    return lastOperation;
  }

  private CompletionStage<Boolean> inNewSession(
      PendingCall call, Duration ttl, Function<TimedSession, CompletionStage<Boolean>> operation) {
    TimedSession session = calls.newSession(ttl);
    return session
        .open(call::isAwaited)
        .thenCompose(_ -> {
          if (!call.isAwaited()) {
            return discardEmpty(session);
          }
          call.mayTakeEffect();
          return operation.apply(session);
        });
  }

  private CompletionStage<Boolean> acquireIn(TimedSession session, Duration ttl, PendingCall call) {
    long sentNanos = runtime.nowNanos();
    Command acquire = acquireCommand(ttl, 1, false);
    return session
        .send(acquire)
        .thenCompose(replies -> {
          Reply reply = replies.get(acquire);
          if (reply instanceof Reply.Granted granted
              && call.isAwaited()
              && isWithin(ttl, sentNanos)) {
            // Close any expired grant's session, which still counts against limits.
            var _ = dropGrant();
            grant = new TimedGrant(session, granted.token(), ttl);
            return completedFuture(true);
          }
          if (reply instanceof Reply.HeldByOther) {
            return discardEmpty(session);
          }
          if (reply instanceof Reply.Refused refused) {
            call.reject(refused.reason());
          } else {
            call.fail("the response arrived too late for a duration of " + DurationText.of(ttl));
          }
          return discard(session);
        });
  }

  private CompletionStage<Boolean> changeExpiry(Duration ttl, PendingCall call) {
    TimedGrant held = grant;
    if (held == null || !call.isAwaited()) {
      return completedFuture(false);
    }
    if (!held.ttl().equals(ttl)) {
      return isInForce(held, call)
          .thenCompose(inForce ->
              inForce
                  ? inNewSession(call, ttl, session -> moveTo(session, held, ttl, call))
                  : completedFuture(false));
    }
    call.mayTakeEffect();
    long sentNanos = runtime.nowNanos();
    return held.session()
        .send(new Command.Confirm(name, held.token()))
        .thenCompose(replies ->
            replies.containsValue(new Reply.Confirmed())
                ? confirmed(ttl, sentNanos, call)
                : completedFuture(false));
  }

  /**
   * Checks that the store still has the grant, unrevoked. Uses a read, because a command in the
   * grant's session would renew it for its old duration.
   */
  private CompletionStage<Boolean> isInForce(TimedGrant held, PendingCall call) {
    return client
        .admin()
        .read("a read of the lease")
        .thenCompose(view -> view.find(name))
        .handleAsync(
            (found, failure) -> {
              if (failure != null) {
                call.fail(String.valueOf(Futures.unwrap(failure).getMessage()));
                return false;
              }
              return found.leases().stream()
                  .anyMatch(row -> row.lease().token() == held.token() && !row.lease().isRevoked());
            },
            runtime::run);
  }

  private CompletionStage<Boolean> moveTo(
      TimedSession session, TimedGrant held, Duration ttl, PendingCall call) {
    long sentNanos = runtime.nowNanos();
    // The probe shows, within the same log entry, whether the old grant still exists.
    Command probe = acquireCommand(ttl, 1, false);
    Command reclaim = acquireCommand(ttl, 2, true);
    return session
        .send(probe, reclaim)
        .thenCompose(replies -> {
          if (replies.isEmpty()) {
            call.fail("its session expired before the request arrived; retry");
            return completedFuture(false);
          }
          boolean wasHeld =
              replies.get(probe) instanceof Reply.HeldByOther before
                  && before.token() == held.token();
          if (wasHeld && replies.get(reclaim) instanceof Reply.Granted granted) {
            calls.closeEmpty(held.session());
            grant = new TimedGrant(session, granted.token(), ttl);
            return confirmed(ttl, sentNanos, call);
          }
          if (wasHeld || replies.get(probe) instanceof Reply.Refused) {
            // The old grant may still guard running work, so it must keep its expiry.
            call.reject(reasonFor(replies.get(reclaim)));
            return discard(session);
          }
          var _ = dropGrant();
          return session.close().thenApply(_ -> false);
        });
  }

  private static String reasonFor(@Nullable Reply failedReclaim) {
    return failedReclaim instanceof Reply.Refused refused
        ? refused.reason()
        : "the lease was acquired under another client identity; it keeps its expiry";
  }

  /**
   * Fails the call if the response came too late for the TTL. Such a response proves neither that
   * the lease is still held nor that it has expired.
   */
  private CompletionStage<Boolean> confirmed(Duration ttl, long sentNanos, PendingCall call) {
    if (!isWithin(ttl, sentNanos)) {
      call.fail("the response arrived too late for a duration of " + DurationText.of(ttl));
    }
    return completedFuture(true);
  }

  /** Completes with whether there was a grant. */
  private CompletionStage<Boolean> dropGrant() {
    TimedGrant held = grant;
    grant = null;
    return held == null ? completedFuture(false) : held.session().close().thenApply(_ -> true);
  }

  private static CompletionStage<Boolean> discard(TimedSession session) {
    var _ = session.close();
    return completedFuture(false);
  }

  private CompletionStage<Boolean> discardEmpty(TimedSession session) {
    calls.closeEmpty(session);
    return completedFuture(false);
  }

  private boolean isWithin(Duration ttl, long sentNanos) {
    return runtime.nowNanos() - sentNanos < ttl.toNanos();
  }

  private Command acquireCommand(Duration ttl, long acquisitionId, boolean reclaim) {
    return new Command.Acquire(name, owner, ttl.toNanos(), acquisitionId, false, reclaim);
  }
}
