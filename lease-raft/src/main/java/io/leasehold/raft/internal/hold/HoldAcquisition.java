package io.leasehold.raft.internal.hold;

import io.leasehold.LeaseSettings;
import io.leasehold.Subscription;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An acquire without a request id. This member renews the session while it is queued. Every outcome
 * but a delivered grant closes the session. Confined to the strand.
 *
 * <p>Nobody else knows the id yet, and one batch is in flight at a time, so the replies contain all
 * of the session's events. The local replica's events only prompt the next batch.
 */
final class HoldAcquisition extends HoldRequest {

  private final SessionId session;
  private HoldId id;
  private State state = State.REQUESTING;
  private Subscription events = () -> {};
  private long eventIndex;

  private enum State {
    /** A batch is in flight. */
    REQUESTING,
    /** In the queue, between two renewals. */
    QUEUED,
    /** The session belongs to the caller, or is being closed. */
    ENDED
  }

  HoldAcquisition(
      HoldContext context,
      HoldId id,
      LeaseSettings lease,
      Duration maxWait,
      Optional<String> identity,
      CompletableFuture<Optional<Hold>> result) {
    super(context, lease, maxWait, identity, result);
    this.id = id;
    this.session = id.session(context.cluster(), lease.name());
  }

  @Override
  void start() {
    events = context.watchers().watch(session, this::changedAt);
    open(session, 1, this::requested);
  }

  /** The local replica has applied an entry that may concern this session. */
  private void changedAt(long index) {
    eventIndex = Math.max(eventIndex, index);
    if (state == State.QUEUED && eventIndex > repliedIndex) {
      renew();
    }
  }

  private void requested(BatchReply batch) {
    Reply reply = firstOf(batch).orElse(null);
    if (reply instanceof Reply.HeldByOther) {
      result.complete(Optional.empty());
      return;
    }
    if (reply instanceof Reply.Granted granted) {
      id = id.withToken(granted.token());
    }
    renewed(batch);
  }

  private void renew() {
    state = State.REQUESTING;
    // A waiter keeps its place for one TTL, so it outlasts an outage of that length.
    Duration timeout = atLeastRequestTimeout(Math.min(id.ttlNanos(), waitLeftNanos()));
    send(session, List.of(), timeout, this::renewed);
  }

  private void renewed(BatchReply reply) {
    for (Event event : reply.news()) {
      if (event instanceof Event.Granted granted) {
        id = id.withToken(granted.token());
      }
    }
    if (id.isHeldIn(reply)) {
      if (result.complete(Optional.of(context.confirmed(id, sentNanos - startNanos)))) {
        state = State.ENDED;
      }
    } else if (id.token() != 0) {
      abort(
          "Lease '%s' was granted to '%s', but lost before this response; acquire again"
              .formatted(lease.name(), lease.owner()));
    } else if (reply.status() != BatchReply.Status.APPLIED || !reply.news().isEmpty()) {
      reject("this member did not reach the leader within the TTL; acquire again");
    } else if (sentNanos - startNanos >= maxWait.toNanos()) {
      leave();
    } else {
      state = State.QUEUED;
      long untilRenewal = lease.renewalInterval().toNanos() - (runtime.nowNanos() - sentNanos);
      schedule(Duration.ofNanos(Math.max(0, Math.min(untilRenewal, waitLeftNanos()))), this::renew);
      changedAt(eventIndex);
    }
  }

  /**
   * Leaves the queue by closing the session. Reports "not granted" only after the store confirms
   * the close, because the lease can be handed over until then.
   */
  private void leave() {
    state = State.ENDED;
    timeOutAfter(context.settings().requestTimeout());
    runtime.continueWith(
        context.batches().close(session, sessionTtl()),
        (confirmed, _) -> {
          if (Boolean.TRUE.equals(confirmed)) {
            result.complete(Optional.empty());
          }
        });
  }

  @Override
  void cleanUp() {
    cancelTimer();
    events.close();
    if (state != State.ENDED && mayHaveClaim()) {
      var _ = context.batches().close(session, sessionTtl());
    }
    state = State.ENDED;
  }
}
