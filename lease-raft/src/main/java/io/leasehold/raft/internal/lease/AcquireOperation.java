package io.leasehold.raft.internal.lease;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.meters.ClientMetrics.Limit;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.PendingCommand;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Placeholders;
import io.leasehold.store.core.Reply;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One acquisition of a lease, shared by concurrent callers. Confined to the strand.
 *
 * <p>Confirms an existing grant or requests a new one, then retries or waits in the queue ({@link
 * QueuedAcquire}). If the operation ends with a request outstanding, a {@link Command.Leave}
 * follows that request and undoes it.
 */
final class AcquireOperation implements QueuedAcquire.Outcome {

  private static final Duration DEFERRED_RELEASE_POLL = Duration.ofMillis(100);

  /** The owner's calls that wait for this operation to end. */
  final List<Runnable> deferred = new ArrayList<>();

  private final ClientContext client;
  private final Owner holder;
  private final LeaseSettings settings;
  private final AcquireCallers callers;
  private final AcquireFailures failures;
  private final List<Consumer<Optional<LeaseException>>> releases = new ArrayList<>();

  private State state = State.CONFIRMING;
  private int triesLeft;

  /** The callers present at the last request. A refusal applies only to them. */
  private List<AcquireCaller> requesters = List.of();

  private long acquisitionId;
  private @Nullable PendingCommand request;

  /** Set while queued. */
  private @Nullable QueuedAcquire queued;

  /** The log index at which the request was queued. */
  private long queuedIndex;

  private Set<Long> endedEarly = Set.of();
  private @Nullable EarlyGrant earlyGrant;
  private Timer.@Nullable Cancellable deadline;
  private Timer.@Nullable Cancellable nextTry;

  AcquireOperation(ClientContext client, Owner holder, LeaseSettings settings) {
    this.client = client;
    this.holder = holder;
    this.settings = settings;
    this.callers = new AcquireCallers(client.runtime());
    this.failures =
        new AcquireFailures(
            holder.name(),
            holder.owner(),
            client.config().requestTimeout(),
            client.session()::notReadyReason);
    this.triesLeft = settings.acquireRetries();
  }

  /** The lease state that started the operation. */
  interface Owner extends Grant.Holder {
    @Nullable Grant grant();

    void accept(Grant granted);

    void undo(long token);

    /** Whether the store must keep a lost grant for now; see {@link ExternalHolder}. */
    boolean hasDeferredRelease();

    void operationEnded(AcquireOperation ended, Runnable releases);
  }

  private enum State {
    /** Checking that the store still has the local grant. */
    CONFIRMING,
    /** Waiting for the response to an acquire request. */
    REQUESTING,
    /** Waiting to retry. */
    PAUSING,
    /** In the queue, or leaving it. */
    QUEUED,
    ENDED
  }

  void begin(AcquireCaller caller) {
    callers.add(caller);
    client
        .session()
        .schedule()
        .add(settings.renewalInterval().toNanos(), validityNanos(), client.nowNanos());
    deadline = client.afterRequestTimeout(this::timedOut);
    Grant held = holder.grant();
    if (held != null && held.isAliveAt(client.nowNanos())) {
      confirm(held);
    } else {
      sendRequest();
    }
  }

  /** Whether another caller may join; false once the operation is ending. */
  boolean admits() {
    return state != State.ENDED && !isLeaving() && releases.isEmpty();
  }

  private boolean isLeaving() {
    return queued != null && queued.isLeaving();
  }

  void join(AcquireCaller caller) {
    callers.add(caller);
    if (queued != null) {
      queued.join(caller);
    } else if (state == State.PAUSING && caller.waits()) {
      sendRequest();
    }
  }

  boolean expects(long grantedAcquisitionId) {
    return grantedAcquisitionId == acquisitionId
        && (state == State.REQUESTING || (state == State.QUEUED && !isLeaving()));
  }

  private void confirm(Grant held) {
    state = State.CONFIRMING;
    request =
        client.send(
            new Command.Confirm(holder.name(), held.token()),
            result -> {
              if (state == State.CONFIRMING) {
                confirmed(held, result);
              }
            });
  }

  private void confirmed(Grant held, CommandResult result) {
    if (result instanceof CommandResult.Stopped stopped) {
      fail(failures.stopped(stopped.why(), false));
    } else if (isConfirmed(result) && (held.isAliveAt(client.nowNanos()) || !releases.isEmpty())) {
      // The acquire succeeds even if a later release call has already ended the grant.
      callers.deliver(held);
      end(Optional.empty());
    } else {
      holder.lose(
          held,
          LeaseLost.Reason.EXPIRED,
          "The store no longer had this grant when asked to confirm it");
      // The store may still have the grant, and the next request, which would end it, can fail.
      client.releaser().releaseInBackground(holder.name(), held.token());
      sendRequest();
    }
  }

  private static boolean isConfirmed(CommandResult result) {
    return result instanceof CommandResult.Applied applied
        && applied.reply() instanceof Reply.Confirmed;
  }

  /** A request would end this owner's previous grant (correctness.md, P6), so none is sent yet. */
  private void awaitDeferredRelease() {
    long nowNanos = client.nowNanos();
    callers.refuseEach(caller -> !caller.waits() || caller.isOverAt(nowNanos));
    if (callers.isEmpty() || !releases.isEmpty()) {
      refuse();
      return;
    }
    state = State.PAUSING;
    requesters = callers.copy();
    cancelDeadline();
    cancelNextTry();
    endQueued();
    nextTry = client.runtime().after(DEFERRED_RELEASE_POLL, this::sendRequest);
  }

  private void sendRequest() {
    if (holder.hasDeferredRelease()) {
      awaitDeferredRelease();
      return;
    }
    if (client.session().isOverloaded()) {
      fail(failures.overloaded());
      return;
    }
    state = State.REQUESTING;
    cancelNextTry();
    endQueued();
    if (deadline == null) {
      deadline = client.afterRequestTimeout(this::timedOut);
    }
    acquisitionId = client.counters().nextId();
    long id = acquisitionId;
    requesters = callers.copy();
    boolean waits = callers.anyWaitsAt(client.nowNanos());
    request =
        client.send(
            new Command.Acquire(
                holder.name(),
                holder.owner(),
                settings.ttl().toNanos(),
                id,
                waits,
                settings.reclaim(),
                settings.value(),
                ""),
            result -> {
              if (state == State.REQUESTING && acquisitionId == id) {
                answered(result);
              }
            });
  }

  private void answered(CommandResult result) {
    switch (result) {
      case CommandResult.SessionGone _ -> sendRequest();
      case CommandResult.Stopped stopped ->
          fail(failures.stopped(stopped.why(), stopped.mayHaveBeenApplied()));
      case CommandResult.Applied applied -> answered(applied.reply(), applied.index());
    }
  }

  private void answered(Reply reply, long index) {
    switch (reply) {
      case Reply.Granted granted -> granted(granted.token(), index);
      case Reply.Queued _ -> queued(index);
      case Reply.HeldByOther _ -> heldByOther();
      case Reply.Refused refused -> {
        if (!Placeholders.isDenial(refused.reason())) {
          client.meters().limitReached(Limit.STORE);
        }
        fail(failures.refused(refused.reason()));
      }
      default -> throw new IllegalStateException("unexpected reply to an acquire: " + reply);
    }
  }

  private void heldByOther() {
    triesLeft--;
    if (!releases.isEmpty()) {
      refuseRequesters();
    } else if (callers.anyWaitsAt(client.nowNanos())) {
      sendRequest();
    } else if (triesLeft <= 0) {
      refuseRequesters();
    } else {
      state = State.PAUSING;
      nextTry = client.runtime().after(settings.acquireRetryDelay(), this::sendRequest);
    }
  }

  /** Refuses the callers of the last request, and starts over for those that joined later. */
  @Override
  public void refuseRequesters() {
    callers.refuseEach(Set.copyOf(requesters)::contains);
    if (callers.isEmpty()) {
      end(Optional.empty());
    } else {
      triesLeft = settings.acquireRetries();
      cancelDeadline();
      sendRequest();
    }
  }

  private void queued(long index) {
    state = State.QUEUED;
    queuedIndex = index;
    cancelDeadline();
    QueuedAcquire position =
        new QueuedAcquire(
            client, holder.name(), settings.ttl(), acquisitionId, callers, failures, this);
    queued = position;
    client.counters().enqueued();
    client.session().schedule().addClaims(validityNanos(), 1);
    EarlyGrant early = earlyGrant;
    if (early != null && early.acquisitionId() == acquisitionId) {
      granted(early.token(), early.index());
    } else if (releases.isEmpty()) {
      position.keep(Set.copyOf(requesters));
    } else {
      position.leave(true);
    }
  }

  /**
   * Accepts a hand-over. If it arrives before the response that queued the request, it is deferred
   * until then, because only a response renews the session from which the deadline counts.
   */
  void handedOver(long token, long index) {
    if (state == State.QUEUED) {
      granted(token, index);
    } else {
      earlyGrant = new EarlyGrant(acquisitionId, token, index);
    }
  }

  /** Records that a grant has ended, in case this operation learns of the grant only later. */
  void ended(long token) {
    if (endedEarly.isEmpty()) {
      endedEarly = new HashSet<>(); // only now, because each waiting job has an operation
    }
    endedEarly.add(token);
  }

  private void granted(long token, long index) {
    LiveSession current = client.session().current();
    if (current == null) {
      return; // the grant ended with its session, whose loss is reported separately
    }
    if (endedEarly.contains(token) || client.releaser().isReleasing(token)) {
      sendRequest(); // the end of this grant was reported before the grant
      return;
    }
    Grant grant =
        new Grant(
            holder, current, token, index, validityNanos(), settings.renewalInterval().toNanos());
    if (client.session().isSuspendPending()) {
      grant.invalidate();
    }
    if (!grant.isAliveAt(client.nowNanos())) {
      client.releaser().releaseInBackground(holder.name(), token);
      fail(failures.grantedTooLate());
      return;
    }
    if (queued != null) {
      client.meters().handedOver(holder.name());
    }
    if (releases.isEmpty() && !callers.isEmpty()) {
      holder.accept(grant);
      // Another thread may just have ended all grants without waiting for this strand.
      boolean closed = client.losses().isClosed();
      if (closed || client.session().isSuspendPending()) {
        holder.releaseIfAbandoned(grant);
        fail(closed ? failures.stopped(ClientRuntime.CLOSED, true) : failures.grantedTooLate());
        return;
      }
    } else {
      holder.undo(token); // already released, or no caller is left
    }
    callers.deliver(grant);
    end(Optional.empty());
  }

  /**
   * Repeats the request if the store no longer queues it: the lease was handed over and has ended,
   * and both events were lost.
   */
  void queuedOnlyIf(Set<Long> waiting, long index) {
    if (state == State.QUEUED
        && !isLeaving()
        && queuedIndex < index
        && !waiting.contains(acquisitionId)) {
      sendRequest();
    }
  }

  void skipped() {
    fail(failures.skipped());
  }

  /** Fails a queued operation. An outstanding request learns of the loss from its result. */
  void sessionLost() {
    if (state == State.QUEUED && !isLeaving()) {
      fail(failures.sessionEnded());
    }
  }

  /** Defers a release until this operation ends, and passes it the failure, if any. */
  void releaseAfterwards(Consumer<Optional<LeaseException>> release) {
    releases.add(release);
    if (state == State.PAUSING) {
      refuseRequesters();
    } else if (queued != null && !queued.isLeaving()) {
      queued.leave(true);
    }
  }

  void callerGone() {
    callers.removeCancelled();
    if (callers.isEmpty() && state != State.ENDED && !isLeaving()) {
      withdraw();
      end(Optional.empty());
    }
  }

  /** Fails a waiting operation. An outstanding request learns of the stop from its result. */
  void storeStopped(String why) {
    if (state == State.QUEUED && !isLeaving()) {
      // The outcome is indeterminate: the waiter may be granted the lease before its session ends.
      fail(failures.stopped(why, true));
    } else if (state == State.PAUSING) {
      fail(failures.stopped(why, false));
    }
  }

  void providerClosed() {
    switch (state) {
      case QUEUED -> requireNonNull(queued).providerClosed();
      case REQUESTING -> fail(failures.stopped(ClientRuntime.CLOSED, !withdraw()));
      case CONFIRMING, PAUSING -> fail(failures.stopped(ClientRuntime.CLOSED, false));
      case ENDED -> {}
    }
  }

  private void timedOut() {
    switch (state) {
      case CONFIRMING -> {
        withdrawRequest();
        fail(failures.timedOut("could not be confirmed"));
      }
      case PAUSING -> refuseRequesters();
      case REQUESTING -> {
        boolean noEffect = withdraw();
        fail(noEffect ? failures.timedOut("could not be requested") : failures.unanswered());
      }
      case QUEUED, ENDED -> {}
    }
  }

  /** Fails the operation and undoes any grant. */
  @Override
  public void giveUp(LeaseException failure) {
    withdraw();
    fail(failure);
  }

  /** Withdraws or undoes the request; returns true if it cannot have had an effect. */
  private boolean withdraw() {
    if (state == State.REQUESTING && withdrawRequest()) {
      return true;
    }
    if (state == State.REQUESTING || state == State.QUEUED) {
      client.send(new Command.Leave(holder.name(), acquisitionId), _ -> {});
      return false;
    }
    return true;
  }

  private boolean withdrawRequest() {
    return request != null && request.withdraw();
  }

  @Override
  public void succeed() {
    callers.answerAll(true);
    end(Optional.empty());
  }

  @Override
  public void refuse() {
    callers.answerAll(false);
    end(Optional.empty());
  }

  @Override
  public void fail(LeaseException failure) {
    callers.failAll(failure);
    end(Optional.of(failure));
  }

  private long validityNanos() {
    return client.config().validityNanos(settings.ttl());
  }

  private void end(Optional<LeaseException> failure) {
    state = State.ENDED;
    cancelDeadline();
    cancelNextTry();
    endQueued();
    client.session().schedule().remove(settings.renewalInterval().toNanos(), validityNanos());
    holder.operationEnded(this, () -> releases.forEach(release -> release.accept(failure)));
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel();
      deadline = null;
    }
  }

  private void cancelNextTry() {
    if (nextTry != null) {
      nextTry.cancel();
      nextTry = null;
    }
  }

  private void endQueued() {
    if (queued != null) {
      queued.end();
      queued = null;
      client.counters().dequeued();
      client.session().schedule().addClaims(validityNanos(), -1);
    }
  }

  private record EarlyGrant(long acquisitionId, long token, long index) {}
}
