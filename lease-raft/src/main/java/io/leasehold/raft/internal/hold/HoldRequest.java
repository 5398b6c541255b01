package io.leasehold.raft.internal.hold;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.ClientProtocol;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One acquire request of a caller. Opens a session and requests the lease; the subclasses decide
 * what keeps a waiter in the queue. Confined to the strand.
 */
abstract sealed class HoldRequest permits HoldAcquisition, RepeatableAcquisition {

  /** The store's session count at which acquires without an identity are rejected. */
  static final int SESSIONS_MAX = 20_000;

  /**
   * Limits how long a session is kept if it neither holds nor awaits the lease, and how long its
   * close is retried.
   */
  private static final Duration SESSION_TTL_MAX = Duration.ofMinutes(1);

  final HoldContext context;
  final ClientRuntime runtime;
  final LeaseSettings lease;
  final Duration maxWait;
  final CompletableFuture<Optional<Hold>> result;
  final long startNanos;
  private final Optional<String> identity;

  /** The timeout of the step in progress, or the time for the next one. */
  private Timer.Cancellable timer = () -> {};

  private boolean requested;

  /** The latest log index that this request has seen applied. */
  long repliedIndex;

  /** When the latest batch was first sent. */
  long sentNanos;

  HoldRequest(
      HoldContext context,
      LeaseSettings lease,
      Duration maxWait,
      Optional<String> identity,
      CompletableFuture<Optional<Hold>> result) {
    this.context = context;
    this.runtime = context.runtime();
    this.lease = lease;
    this.maxWait = maxWait;
    this.identity = identity;
    this.result = result;
    this.startNanos = runtime.nowNanos();
  }

  abstract void start();

  /** Called at least once when the result is complete. */
  abstract void cleanUp();

  /** Called for a session whose acquire the store has rejected, before {@link #cleanUp}. */
  void discard(SessionId session) {}

  /** Fails the request, and cleans up before it returns. */
  final void abort(String message) {
    result.completeExceptionally(
        mayHaveClaim()
            ? new LeaseIndeterminateException(message)
            : new LeaseUnavailableException(message));
    cleanUp();
  }

  /** Whether the caller may hold or await the lease. */
  boolean mayHaveClaim() {
    return requested;
  }

  /**
   * Opens a new session and requests the lease, unless the store rejects either.
   *
   * @param next receives the reply to the acquire
   */
  final void open(SessionId session, long acquisitionId, Consumer<BatchReply> next) {
    if (identity.isEmpty() && context.store().figures().sessions() >= SESSIONS_MAX) {
      result.completeExceptionally(
          new LeaseUnavailableException(
              "Caller renewal needs a session, and the store already has %s; release other holds, or let the node renew lease '%s'"
                  .formatted(SESSIONS_MAX, lease.name())));
      return;
    }
    String member = context.store().node();
    String node = identity.map(caller -> ClientProtocol.node(caller, member)).orElse(member);
    repliedIndex = 0; // The opening batch has the number 1.
    send(
        session,
        List.of(new Command.OpenSession(node, sessionTtl().toNanos())),
        context.settings().requestTimeout(),
        reply -> {
          if (reply.status() == BatchReply.Status.APPLIED) {
            request(session, acquisitionId, next);
          } else {
            reject("the store has reached its session limit; release other holds or timed leases");
          }
        });
  }

  private void request(SessionId session, long acquisitionId, Consumer<BatchReply> next) {
    requested = true;
    Command acquire =
        new Command.Acquire(
            lease.name(),
            lease.owner(),
            lease.ttl().toNanos(),
            acquisitionId,
            !maxWait.isZero(),
            lease.reclaim(),
            lease.value(),
            identity
                .filter(_ -> lease.reclaim())
                .map(caller -> ClientProtocol.node(caller, ""))
                .orElse(""));
    send(
        session,
        List.of(acquire),
        context.settings().requestTimeout(),
        batch -> {
          if (firstOf(batch).orElse(null) instanceof Reply.Refused refused) {
            discard(session);
            reject(refused.reason());
          } else {
            next.accept(batch);
          }
        });
  }

  static Optional<Reply> firstOf(BatchReply batch) {
    return batch.replies().stream().findFirst();
  }

  /** Sends a batch, and fails the request unless there is a reply in time. */
  final void send(
      SessionId session, List<Command> commands, Duration timeout, Consumer<BatchReply> next) {
    sentNanos = runtime.nowNanos();
    timeOutAfter(timeout);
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

  final void reject(String reason) {
    result.completeExceptionally(
        new LeaseUnavailableException(
            "'%s' could not acquire lease '%s': %s"
                .formatted(lease.owner(), lease.name(), reason)));
  }

  final void timeOutAfter(Duration timeout) {
    schedule(timeout, () -> abort(context.unanswered("acquire", lease.name(), timeout)));
  }

  final void schedule(Duration delay, Runnable task) {
    timer.cancel();
    timer = runtime.after(delay, task);
  }

  final void cancelTimer() {
    timer.cancel();
  }

  final long waitLeftNanos() {
    return maxWait.toNanos() - (runtime.nowNanos() - startNanos);
  }

  final Duration sessionTtl() {
    return atLeastRequestTimeout(Math.min(lease.ttl().toNanos(), SESSION_TTL_MAX.toNanos()));
  }

  final Duration atLeastRequestTimeout(long nanos) {
    return Duration.ofNanos(Math.max(nanos, context.settings().requestTimeout().toNanos()));
  }
}
