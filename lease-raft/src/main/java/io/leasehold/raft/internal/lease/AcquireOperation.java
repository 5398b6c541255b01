package io.leasehold.raft.internal.lease;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.PendingCommand;
import io.leasehold.raft.internal.session.SessionClient;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.raft.meters.ClientMetrics.Limit;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Reply;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lease, shared by the callers that came while it ran. Confined to the
 * strand.
 *
 * <p>It confirms what is held already, else asks the store, and then waits between tries or for its
 * turn in the queue ({@link QueuedAcquire}). It ends once; whatever the store answers to an attempt
 * that has ended is undone by the {@link Command.Leave} that was sent after the question.
 */
final class AcquireOperation implements QueuedAcquire.Outcome {

  private final ClientRuntime runtime;
  private final SessionClient session;
  private final ClientSettings config;
  private final Releaser releaser;
  private final AcquireCounters counters;
  private final ClientMetrics meters;
  private final Owner holder;
  private final LeaseSettings settings;
  private final AcquireCallers callers;
  private final AcquireFailures failures;
  private final List<Consumer<Optional<LeaseException>>> releases = new ArrayList<>();

  private State state = State.CONFIRMING;
  private int triesLeft;

  /** Who was there when the store was asked last: its no is an answer to nobody else. */
  private Set<AcquireCaller> asked = Set.of();

  private long acquisitionId;
  private @Nullable PendingCommand request;

  /** While queued. */
  private @Nullable QueuedAcquire queued;

  /** The log index by which the store had given it that place. */
  private long queuedIndex;

  private final Set<Long> endedEarly = new HashSet<>();
  private @Nullable EarlyGrant earlyGrant;
  private Timer.@Nullable Cancellable deadline;
  private Timer.@Nullable Cancellable nextTry;

  AcquireOperation(
      ClientRuntime runtime,
      SessionClient session,
      ClientSettings config,
      Releaser releaser,
      AcquireCounters counters,
      ClientMetrics meters,
      Owner holder,
      LeaseSettings settings) {
    this.runtime = runtime;
    this.session = session;
    this.config = config;
    this.releaser = releaser;
    this.counters = counters;
    this.meters = meters;
    this.holder = holder;
    this.settings = settings;
    this.callers = new AcquireCallers(runtime);
    this.failures =
        new AcquireFailures(
            holder.name(), holder.owner(), config.requestTimeout(), session::notReadyReason);
    this.triesLeft = settings.acquireRetries();
  }

  /** The lease state that started the operation. */
  interface Owner extends Grant.Holder {
    @Nullable Grant grant();

    void accept(Grant granted);

    void undo(long token);

    void operationEnded(AcquireOperation ended, Runnable releases);
  }

  private enum State {
    /** Asks whether what is held locally is still held in the store. */
    CONFIRMING,
    /** Has asked for a grant. */
    REQUESTING,
    /** Waits for the next try. */
    PAUSING,
    /** Has a place in the queue, or is leaving it. */
    QUEUED,
    ENDED
  }

  void begin(AcquireCaller caller) {
    callers.add(caller);
    session.schedule().add(settings.renewalInterval().toNanos());
    deadline = runtime.after(config.requestTimeout(), this::timedOut);
    Grant held = holder.grant();
    if (held != null && held.isAliveAt(runtime.nowNanos())) {
      confirm(held);
    } else {
      sendRequest();
    }
  }

  /** Whether a further caller may share it: not when it is on its way out. */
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
        session.send(
            new Command.Confirm(holder.name(), held.token()),
            answer -> {
              if (state == State.CONFIRMING) {
                confirmed(held, answer);
              }
            });
  }

  private void confirmed(Grant held, CommandResult answer) {
    if (answer instanceof CommandResult.Stopped stopped) {
      fail(failures.stopped(stopped.why(), false));
    } else if (isConfirmed(answer) && (held.isAliveAt(runtime.nowNanos()) || !releases.isEmpty())) {
      callers.deliver(held); // perhaps it is being released since
      end(Optional.empty());
    } else {
      holder.lose(
          held, LeaseLost.Reason.EXPIRED, "The store did not have this hold any more when asked");
      sendRequest();
    }
  }

  private static boolean isConfirmed(CommandResult answer) {
    return answer instanceof CommandResult.Applied applied
        && applied.reply() instanceof Reply.Confirmed;
  }

  private void sendRequest() {
    if (session.isOverloaded()) {
      fail(failures.overloaded());
      return;
    }
    state = State.REQUESTING;
    cancelNextTry();
    endQueued();
    if (deadline == null) {
      deadline = runtime.after(config.requestTimeout(), this::timedOut);
    }
    acquisitionId = counters.nextId();
    long id = acquisitionId;
    asked = callers.copy();
    boolean waits = callers.anyWaitsAt(runtime.nowNanos());
    request =
        session.send(
            new Command.Acquire(
                holder.name(),
                holder.owner(),
                settings.ttl().toNanos(),
                id,
                waits,
                settings.reclaim()),
            answer -> {
              if (state == State.REQUESTING && acquisitionId == id) {
                answered(answer);
              }
            });
  }

  private void answered(CommandResult answer) {
    if (answer instanceof CommandResult.SessionGone) {
      sendRequest();
    } else if (answer instanceof CommandResult.Stopped stopped) {
      fail(failures.stopped(stopped.why(), stopped.mayHaveBeenApplied()));
    } else if (answer instanceof CommandResult.Applied applied) {
      answered(applied.reply(), applied.index());
    }
  }

  private void answered(Reply reply, long index) {
    if (reply instanceof Reply.Granted granted) {
      granted(granted.token(), index);
    } else if (reply instanceof Reply.Queued) {
      queued(index);
    } else if (reply instanceof Reply.HeldByOther) {
      heldByOther();
    } else if (reply instanceof Reply.Refused refused) {
      meters.limitReached(Limit.STORE);
      fail(failures.refused(refused.reason()));
    } else {
      throw new IllegalStateException("not an answer to an acquire: " + reply);
    }
  }

  private void heldByOther() {
    triesLeft--;
    if (!releases.isEmpty()) {
      refuseAsked();
    } else if (callers.anyWaitsAt(runtime.nowNanos())) {
      sendRequest();
    } else if (triesLeft <= 0) {
      refuseAsked();
    } else {
      state = State.PAUSING;
      nextTry = runtime.after(settings.acquireRetryDelay(), this::sendRequest);
    }
  }

  /** Who came after the question was asked has an attempt of its own. */
  @Override
  public void refuseAsked() {
    callers.refuseEach(asked::contains);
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
    QueuedAcquire got =
        new QueuedAcquire(
            runtime,
            session,
            config,
            holder.name(),
            settings.ttl(),
            acquisitionId,
            callers,
            failures,
            this);
    queued = got;
    counters.enqueued();
    EarlyGrant early = earlyGrant;
    if (early != null && early.acquisitionId() == acquisitionId) {
      granted(early.token(), early.index());
    } else if (releases.isEmpty()) {
      got.keep(asked);
    } else {
      got.leave(true);
    }
  }

  /**
   * The store has granted this attempt's acquisition by a hand-over. Where that is heard before the
   * answer that there is a place in the queue, it waits for that answer: only an answer renews the
   * session that the deadline counts from.
   */
  void handedOver(long token, long index) {
    if (state == State.QUEUED) {
      granted(token, index);
    } else {
      earlyGrant = new EarlyGrant(acquisitionId, token, index);
    }
  }

  /** A hold of this claimant's has ended that it may not know of yet. */
  void ended(long token) {
    endedEarly.add(token);
  }

  private void granted(long token, long index) {
    LiveSession current = session.current();
    if (current == null) {
      return; // the grant ended with its session, and the attempt hears of that
    }
    if (endedEarly.contains(token) || releaser.isReleasing(token)) {
      sendRequest(); // it is over already, only the news of it came first
      return;
    }
    Grant grant =
        new Grant(
            holder,
            current,
            token,
            index,
            config.validityNanos(settings.ttl()),
            settings.renewalInterval().toNanos());
    if (!grant.isAliveAt(runtime.nowNanos())) {
      releaser.releaseInBackground(holder.name(), token);
      fail(failures.grantedTooLate());
      return;
    }
    if (queued != null) {
      meters.handedOver(holder.name());
    }
    if (releases.isEmpty() && !callers.isEmpty()) {
      holder.accept(grant);
    } else {
      holder.undo(token); // never alive: its release was called before, or nobody waits for it
    }
    callers.deliver(grant);
    end(Optional.empty());
  }

  /**
   * Asks again where the place is gone and the news of that was lost: the lease has been handed
   * over, and has ended since.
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

  /**
   * The session has gone, and a place in a queue with it. An unanswered question learns of it by
   * its answer.
   */
  void sessionLost() {
    if (state == State.QUEUED && !isLeaving()) {
      fail(failures.sessionEnded());
    }
  }

  /**
   * @param release called when this attempt has ended, with its failure if it has one
   */
  void releaseAfterwards(Consumer<Optional<LeaseException>> release) {
    releases.add(release);
    if (state == State.PAUSING) {
      refuseAsked();
    } else if (queued != null && !queued.isLeaving()) {
      queued.leave(true);
    }
  }

  void callerGone() {
    callers.forgetGone();
    if (callers.isEmpty() && state != State.ENDED && !isLeaving()) {
      withdraw();
      end(Optional.empty());
    }
  }

  /** The store cannot be asked any more. An unanswered question learns of it by its answer. */
  void storeStopped(String why) {
    if (state == State.QUEUED && !isLeaving()) {
      fail(failures.stopped(why, true)); // it may be granted before its session ends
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
      case PAUSING -> refuseAsked();
      case REQUESTING -> {
        boolean noEffect = withdraw();
        fail(noEffect ? failures.timedOut("could not be requested") : failures.unanswered());
      }
      case QUEUED, ENDED -> {}
    }
  }

  /** Ends it and undoes what the store may have granted. */
  @Override
  public void giveUp(LeaseException failure) {
    withdraw();
    fail(failure);
  }

  /** Makes sure that nothing comes of what was asked; true if nothing can have come of it. */
  private boolean withdraw() {
    if (state == State.REQUESTING && withdrawRequest()) {
      return true;
    }
    if (state == State.REQUESTING || state == State.QUEUED) {
      session.send(new Command.Leave(holder.name(), acquisitionId), answer -> {});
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

  private void end(Optional<LeaseException> failure) {
    state = State.ENDED;
    cancelDeadline();
    cancelNextTry();
    endQueued();
    session.schedule().remove(settings.renewalInterval().toNanos());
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
      counters.dequeued();
    }
  }

  private record EarlyGrant(long acquisitionId, long token, long index) {}
}
