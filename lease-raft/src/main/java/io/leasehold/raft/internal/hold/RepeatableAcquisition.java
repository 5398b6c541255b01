package io.leasehold.raft.internal.hold;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.LeaseStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An acquire with a {@link RequestId}. It continues that id's grant or queue position if the lease
 * has one, and renews it once. Other members may serve copies of the request at the same time, so
 * it reads the lease again after every batch, and never ends a reported grant (correctness.md,
 * P26). Confined to the strand.
 */
final class RepeatableAcquisition extends HoldRequest {

  private final RequestId id;
  private final Random nonces;
  private final Supplier<CompletionStage<?>> admitSession;

  /** The grant or queue position that this request has renewed. */
  private @Nullable HoldId renewed;

  /** Whether the store has denied this request, or was asked to end its wait. */
  private boolean denied;

  private boolean opened;
  private boolean idle;
  private Subscription events = () -> {};
  private long eventIndex;

  /** A grant or queue position of this request id. Only a grant's hold id has a token. */
  private record Claim(Waiter request, HoldId hold) {
    SessionId session() {
      return request.holder().session();
    }
  }

  RepeatableAcquisition(
      HoldContext context,
      RepeatableRequest repeatable,
      Random nonces,
      LeaseSettings lease,
      Duration maxWait,
      Optional<String> identity,
      CompletableFuture<Optional<Hold>> result) {
    super(context, lease, maxWait, identity, result);
    this.id = new RequestId(repeatable.requestId(), lease.name(), identity);
    this.admitSession = repeatable.admitSession();
    this.nonces = nonces;
  }

  @Override
  void start() {
    timeOutAfter(context.settings().requestTimeout());
    context.batches().afterBarrier(() -> !result.isDone(), this::read);
  }

  /** An earlier copy of the request may have succeeded. */
  @Override
  boolean mayHaveClaim() {
    return true;
  }

  private void read(long index) {
    if (result.isDone()) {
      return;
    }
    idle = false;
    timeOutAfter(context.settings().requestTimeout());
    runtime.continueWith(
        context
            .store()
            .readAt(index)
            .thenApplyAsync(table -> table.find(lease.name()), runtime.reads()),
        (moment, failure) -> {
          if (moment == null) {
            abort(
                "Lease '%s' could not be read: %s; repeat the request on another member"
                    .formatted(
                        lease.name(), failure == null ? "" : Futures.unwrap(failure).getMessage()));
          } else if (!result.isDone()) {
            proceed(moment);
          }
        });
  }

  private void proceed(LeaseStore.Moment moment) {
    repliedIndex = moment.index();
    Optional<LeaseReading> found = moment.leases().stream().findFirst();
    List<Claim> claims = found.map(held -> claimsIn(held.lease())).orElse(List.of());
    if (claims.isEmpty()) {
      withoutClaim(found);
      return;
    }
    Claim claim = claims.get(0);
    Optional<String> difference = differenceTo(claim.request());
    if (difference.isPresent()) {
      result.completeExceptionally(
          new InvalidLeaseArgumentException(
              "requestId",
              "is in use for this lease with another %s; repeat the request unchanged, or choose a new id"
                  .formatted(difference.get())));
    } else if (claims.size() > 1) {
      leave(claims.get(1)); // Two copies of the request have both queued.
    } else if (!claim.hold().equals(renewed)) {
      renew(claim); // After a hand-over, this batch also supersedes any leave in flight.
    } else if (claim.hold().token() != 0) {
      result.complete(Optional.of(context.confirmed(claim.hold(), 0)));
    } else if (maxWait.isZero()) {
      denied = true;
      leave(claim);
    } else if (waitLeftNanos() <= 0) {
      result.complete(Optional.empty());
    } else if (eventIndex > moment.index()) {
      read(eventIndex);
    } else {
      idle = true;
      schedule(Duration.ofNanos(waitLeftNanos()), () -> result.complete(Optional.empty()));
    }
  }

  private List<Claim> claimsIn(HeldLease held) {
    List<Claim> claims = new ArrayList<>();
    if (!held.isRevoked() && !context.predatesRestore(held.token())) {
      Waiter holder =
          new Waiter(held.holder(), held.ttlNanos(), held.acquisitionId(), held.value());
      addIfOwn(holder, held.token(), claims);
    }
    held.queue().forEach(waiter -> addIfOwn(waiter, 0, claims));
    return claims;
  }

  private void addIfOwn(Waiter request, long token, List<Claim> claims) {
    if (id.mayHaveDrawn(request.acquisitionId())) {
      HoldId hold = id.holdId(request.acquisitionId(), request.ttlNanos());
      if (sessionOf(hold).equals(request.holder().session())) {
        claims.add(new Claim(request, hold.withToken(token)));
      }
    }
  }

  private Optional<String> differenceTo(Waiter request) {
    if (!request.holder().owner().equals(lease.owner())) {
      return Optional.of("owner");
    }
    if (request.ttlNanos() != lease.ttl().toNanos()) {
      return Optional.of("ttl");
    }
    return request.value().equals(lease.value()) ? Optional.empty() : Optional.of("value");
  }

  private void withoutClaim(Optional<LeaseReading> found) {
    boolean unavailable =
        found.filter(held -> held.remainingNanos() > 0 && !held.lease().isRevoked()).isPresent();
    if (denied || (maxWait.isZero() && unavailable)) {
      result.complete(Optional.empty());
    } else if (opened || renewed != null) {
      abort(
          "The grant or queue position of '%s' for lease '%s' ended before this response; repeat the request"
              .formatted(lease.owner(), lease.name()));
    } else {
      runtime.continueWith(
          admitSession.get(),
          (_, failure) -> {
            if (failure != null) {
              result.completeExceptionally(Futures.unwrap(failure));
            } else if (!result.isDone()) {
              acquire();
            }
          });
    }
  }

  private void acquire() {
    opened = true;
    long acquisitionId = id.newAcquisitionId(nonces);
    HoldId hold = id.holdId(acquisitionId, lease.ttl().toNanos());
    SessionId session = sessionOf(hold);
    watch(session);
    open(
        session,
        acquisitionId,
        batch -> {
          Reply reply = firstOf(batch).orElse(null);
          if (reply instanceof Reply.HeldByOther) {
            denied = true; // The holder may still be a copy of this request.
            discard(session);
          }
          readAfter(
              reply instanceof Reply.Granted grant ? hold.withToken(grant.token()) : hold, batch);
        });
  }

  /** No other request can find a session whose acquire has failed, so it is safe to close. */
  @Override
  void discard(SessionId session) {
    var _ = context.batches().close(session, sessionTtl());
  }

  private void renew(Claim claim) {
    watch(claim.session());
    send(
        claim.session(),
        List.of(),
        context.settings().requestTimeout(),
        reply -> readAfter(claim.hold(), reply));
  }

  private void readAfter(HoldId hold, BatchReply reply) {
    if (reply.status() == BatchReply.Status.APPLIED) {
      renewed = hold;
    }
    read(reply.index());
  }

  /** Not a close, whose sequence number nothing could supersede. The session expires. */
  private void leave(Claim claim) {
    send(
        claim.session(),
        List.of(new Command.Leave(lease.name(), claim.request().acquisitionId())),
        context.settings().requestTimeout(),
        reply -> read(reply.index()));
  }

  private void watch(SessionId session) {
    events.close();
    events = context.watchers().watch(session, this::changedAt);
  }

  private void changedAt(long index) {
    eventIndex = Math.max(eventIndex, index);
    if (idle) {
      read(Math.max(eventIndex, repliedIndex));
    }
  }

  private SessionId sessionOf(HoldId hold) {
    return hold.session(context.cluster(), lease.name());
  }

  /** Leaves the grant or queue position to a repeat of the request, or to expire. */
  @Override
  void cleanUp() {
    cancelTimer();
    events.close();
  }
}
