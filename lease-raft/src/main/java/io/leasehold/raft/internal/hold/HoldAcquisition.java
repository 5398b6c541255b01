package io.leasehold.raft.internal.hold;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.clients.ClientProtocol;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Event;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Opens a hold's session, requests the lease, and renews the session while it is queued. Every
 * outcome but a delivered grant closes the session. Confined to the strand.
 *
 * <p>Nobody else knows the id yet, and one batch is in flight at a time, so the replies contain all
 * of the session's events. The local replica's events only prompt the next batch.
 */
final class HoldAcquisition {

  /**
   * Limits how long a session is kept if it neither holds nor awaits the lease, and how long its
   * close is retried.
   */
  private static final Duration SESSION_TTL_MAX = Duration.ofMinutes(1);

  /**
   * Retries of an acquire whose log format some member may not support. They give the leader time
   * to learn the version of a member that has just started, which takes about a second.
   */
  private static final int FORMAT_RETRIES = 5;

  private static final Duration FORMAT_RETRY_DELAY = Duration.ofMillis(200);

  private final HoldContext context;
  private final ClientRuntime runtime;
  private final LeaseSettings lease;
  private final Duration maxWait;
  private final Optional<String> identity;
  private final SessionId session;
  private final long startNanos;
  private final CompletableFuture<Optional<Hold>> result;
  private HoldId id;
  private State state = State.OPENING;

  /** The timeout of the batch in flight, or the time for the next one. */
  private Timer.Cancellable timer = () -> {};

  private long repliedIndex;
  private long eventIndex;
  private long sentNanos;
  private int formatRetries;

  private enum State {
    OPENING,
    /** A batch is in flight, and the session may hold or await the lease. */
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
    this.context = context;
    this.runtime = context.runtime();
    this.id = id;
    this.lease = lease;
    this.maxWait = maxWait;
    this.identity = identity;
    this.result = result;
    this.session = id.session(context.cluster(), lease.name());
    this.startNanos = runtime.nowNanos();
  }

  SessionId session() {
    return session;
  }

  void start() {
    runtime.continueWith(result, (hold, failure) -> cleanUp());
    String member = context.store().node();
    String node = identity.map(caller -> ClientProtocol.node(caller, member)).orElse(member);
    send(List.of(new Command.OpenSession(node, sessionTtl().toNanos())), this::opened);
  }

  /** The local replica has applied an entry that may concern this session. */
  void changedAt(long index) {
    eventIndex = Math.max(eventIndex, index);
    if (state == State.QUEUED && eventIndex > repliedIndex) {
      renew();
    }
  }

  /** Fails the request, and withdraws it in the background. */
  void abort(String message) {
    result.completeExceptionally(
        state == State.OPENING
            ? new LeaseUnavailableException(message)
            : new LeaseIndeterminateException(message));
    cleanUp();
  }

  private void opened(BatchReply reply) {
    if (reply.status() == BatchReply.Status.APPLIED) {
      request();
    } else {
      reject("the store has reached its session limit; release other holds or timed leases");
    }
  }

  private void request() {
    state = State.REQUESTING;
    Command acquire =
        new Command.Acquire(
            lease.name(),
            lease.owner(),
            id.ttlNanos(),
            1,
            !maxWait.isZero(),
            lease.reclaim(),
            lease.value(),
            identity
                .filter(any -> lease.reclaim())
                .map(caller -> ClientProtocol.node(caller, ""))
                .orElse(""));
    send(List.of(acquire), this::requested);
  }

  private void requested(BatchReply batch) {
    Reply reply = batch.replies().isEmpty() ? null : batch.replies().get(0);
    if (reply instanceof Reply.HeldByOther) {
      result.complete(Optional.empty());
    } else if (reply instanceof Reply.Refused refused) {
      reject(refused.reason());
    } else if (reply instanceof Reply.NotHeld) {
      unsupported();
    } else {
      if (reply instanceof Reply.Granted granted) {
        id = id.withToken(granted.token());
      }
      renewed(batch);
    }
  }

  private void unsupported() {
    if (formatRetries++ < FORMAT_RETRIES) {
      schedule(FORMAT_RETRY_DELAY, this::request);
    } else {
      reject(
          "a value, or an identity's reclaim, needs log format 2, which not every member is known to read; upgrade and start all members, or acquire without it");
    }
  }

  private void renew() {
    state = State.REQUESTING;
    send(List.of(), this::renewed);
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
        (confirmed, never) -> {
          if (Boolean.TRUE.equals(confirmed)) {
            result.complete(Optional.empty());
          }
        });
  }

  private void send(List<Command> commands, Consumer<BatchReply> next) {
    sentNanos = runtime.nowNanos();
    // A waiter keeps its place for one TTL, so it outlasts an outage of that length.
    long queuedNanos = commands.isEmpty() ? Math.min(id.ttlNanos(), waitLeftNanos()) : 0;
    timeOutAfter(atLeastRequestTimeout(queuedNanos));
    context
        .batches()
        .sendAfter(
            repliedIndex,
            session,
            commands,
            () -> !result.isDone(),
            reply -> {
              if (!result.isDone()) {
                repliedIndex = reply.index();
                next.accept(reply);
              }
            });
  }

  private void cleanUp() {
    timer.cancel();
    if (state == State.REQUESTING || state == State.QUEUED) {
      var unused = context.batches().close(session, sessionTtl());
    }
    state = State.ENDED;
  }

  private void reject(String reason) {
    result.completeExceptionally(
        new LeaseUnavailableException(
            "'%s' could not acquire lease '%s': %s"
                .formatted(lease.owner(), lease.name(), reason)));
  }

  private void timeOutAfter(Duration timeout) {
    schedule(timeout, () -> abort(context.unanswered("acquire", lease.name(), timeout)));
  }

  private void schedule(Duration delay, Runnable task) {
    timer.cancel();
    timer = runtime.after(delay, task);
  }

  private long waitLeftNanos() {
    return maxWait.toNanos() - (runtime.nowNanos() - startNanos);
  }

  private Duration sessionTtl() {
    return atLeastRequestTimeout(Math.min(id.ttlNanos(), SESSION_TTL_MAX.toNanos()));
  }

  private Duration atLeastRequestTimeout(long nanos) {
    return Duration.ofNanos(Math.max(nanos, context.settings().requestTimeout().toNanos()));
  }
}
