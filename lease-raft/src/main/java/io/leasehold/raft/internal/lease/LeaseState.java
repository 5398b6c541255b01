package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.Completion;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.time.DurationText;
import io.leasehold.time.Timer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One owner of one lease on this node: what all handles with that name and owner are views of. It
 * holds the lease or not, and there is one attempt to acquire it at a time. Confined to the strand,
 * but for {@link #grant()} and {@link #onLost}.
 */
final class LeaseState implements AcquireOperation.Owner {

  private final ClientRuntime runtime;
  private final ClientSettings config;
  private final GrantTable grants;
  private final Releaser releaser;
  private final BiFunction<AcquireOperation.Owner, LeaseSettings, AcquireOperation> newOperation;
  private final LossLog lossLog;
  private final ClientMetrics meters;
  private final Set<LeaseState> pinned;
  private final String name;
  private final String owner;
  private final LossNotifier losses;
  private final Deque<Runnable> afterOperation = new ArrayDeque<>();

  private volatile @Nullable Grant grant;
  private volatile boolean expiresOnClose;
  private @Nullable AcquireOperation operation;
  private CompletableFuture<Void> lastRelease = CompletableFuture.completedFuture(null);

  LeaseState(
      ClientRuntime runtime,
      ClientSettings config,
      GrantTable grants,
      Releaser releaser,
      BiFunction<AcquireOperation.Owner, LeaseSettings, AcquireOperation> newOperation,
      LossLog lossLog,
      ClientMetrics meters,
      Set<LeaseState> pinned,
      String name,
      String owner) {
    this.runtime = runtime;
    this.config = config;
    this.grants = grants;
    this.releaser = releaser;
    this.newOperation = newOperation;
    this.lossLog = lossLog;
    this.meters = meters;
    this.pinned = pinned;
    this.name = name;
    this.owner = owner;
    this.losses = new LossNotifier(runtime.callbacks());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String owner() {
    return owner;
  }

  /**
   * Registers a handler of losses; keeps this claimant for as long as it has any. Safe on any
   * thread.
   */
  Subscription onLost(Consumer<LeaseLost> handler) {
    Subscription registration = losses.register(handler);
    pinned.add(this);
    return () -> {
      registration.close();
      if (losses.isEmpty()) {
        pinned.remove(this);
      }
      if (!losses.isEmpty()) {
        pinned.add(this); // another handler came between
      }
    };
  }

  /** Leaves the lease to expire when the provider closes. Safe on any thread. */
  void expireOnClose() {
    expiresOnClose = true;
  }

  @Override
  public boolean expiresOnClose() {
    return expiresOnClose;
  }

  /** Returns the current hold, which may have ended. Safe on any thread. */
  @Override
  public @Nullable Grant grant() {
    return grant;
  }

  void acquire(LeaseSettings settings, AcquireCaller caller) {
    if (caller.isGone()) {
      return; // cancelled while it waited for an earlier attempt to end
    }
    if (runtime.isClosing()) {
      caller
          .future()
          .fail(
              new LeaseUnavailableException(
                  "The provider is closed; lease '%s' was not asked for".formatted(name)));
      return;
    }
    AcquireOperation current = operation;
    if (current == null) {
      AcquireOperation begun = newOperation.apply(this, settings);
      operation = begun;
      begun.begin(caller);
    } else if (current.admits()) {
      current.join(caller);
    } else {
      afterOperation.add(() -> acquire(settings, caller));
    }
  }

  /** A caller's future was completed from outside, so it was cancelled. */
  void callerGone() {
    AcquireOperation current = operation;
    if (current != null) {
      current.callerGone();
    }
  }

  /** An attempt has ended: first what was to be released after it, then the next callers. */
  @Override
  public void operationEnded(AcquireOperation ended, Runnable releases) {
    if (operation != ended) {
      return;
    }
    operation = null;
    releases.run();
    // In their order: an acquire begins the next attempt, and what follows may wait for that one.
    List<Runnable> waiting = List.copyOf(afterOperation);
    afterOperation.clear();
    waiting.forEach(Runnable::run);
  }

  /**
   * @param ended the hold that the caller's thread has ended already, so that {@code checkAlive} is
   *     false before anything is sent
   */
  void release(@Nullable Grant ended, Completion<Void> future) {
    Grant current = grant;
    if (current != null && (ended == null || ended == current)) {
      if (ended == null && !current.isAliveAt(runtime.nowNanos())) {
        losePastDeadline(current); // before it was released, unless somebody else did that
      }
      current.end();
      forget(current);
      lastRelease = sendRelease(current.token());
    }
    AcquireOperation running = operation;
    if (!afterOperation.isEmpty()) {
      afterOperation.add(
          () -> release(null, future)); // it undoes the acquires that wait there, too
    } else if (running != null) {
      running.releaseAfterwards(
          failure -> {
            if (failure.orElse(null) instanceof LeaseIndeterminateException unknown) {
              future.fail(unknown);
            } else {
              awaitRelease(future);
            }
          });
    } else {
      awaitRelease(future);
    }
  }

  /** Completes once the store has confirmed the last release; at once if it has. */
  private void awaitRelease(Completion<Void> future) {
    CompletableFuture<Void> pending = lastRelease;
    Timer.Cancellable timeout =
        pending.isDone()
            ? () -> {}
            : runtime.after(
                config.requestTimeout(),
                () ->
                    future.fail(
                        new LeaseIndeterminateException(
                            "The release of lease '%s' by '%s' was not confirmed within %s; it is repeated in the background, and the lease ends with its ttl at the latest"
                                .formatted(
                                    name, owner, DurationText.of(config.requestTimeout())))));
    CompletableFuture<Void> unused =
        pending.whenComplete(
            (released, failure) -> {
              timeout.cancel();
              if (failure == null) {
                future.answer(null);
              } else {
                future.fail(failure);
              }
            });
  }

  /** Gives back a grant that was released before it came. */
  @Override
  public void undo(long token) {
    lastRelease = sendRelease(token);
  }

  /** Ends a grant that nobody has heard of. An attempt that is confirming it asks anew. */
  @Override
  public void releaseIfAbandoned(Grant abandoned) {
    if (grant == abandoned && abandoned.recipients().haveLeft() && abandoned.end()) {
      forget(abandoned);
      lastRelease = sendRelease(abandoned.token());
    }
  }

  /** Frees the hold in the store; repeated until the store answers or the session is gone. */
  private CompletableFuture<Void> sendRelease(long token) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    releaser.release(
        name,
        token,
        answer -> {
          if (answer instanceof CommandResult.Stopped stopped) {
            released.completeExceptionally(
                new LeaseIndeterminateException(
                    "The release of lease '%s' by '%s' was not confirmed, and the lease ends with its ttl at the latest: %s"
                        .formatted(name, owner, stopped.why())));
          } else {
            released.complete(null);
          }
        });
    return released;
  }

  /**
   * The store has handed something over to this claimant; it may be told more than once.
   *
   * @return whether somebody here believes in it
   */
  boolean handedOver(long token, long acquisitionId, long index) {
    Grant current = grant;
    if (current != null && current.token() == token) {
      return true;
    }
    AcquireOperation running = operation;
    if (running != null && running.expects(acquisitionId)) {
      running.handedOver(token, index);
      return true;
    }
    return false;
  }

  /** At this index the store had places in queues for exactly these acquisition ids. */
  void queuedOnlyIf(Set<Long> waiting, long index) {
    AcquireOperation running = operation;
    if (running != null) {
      running.queuedOnlyIf(waiting, index);
    }
  }

  void skipped(long acquisitionId) {
    AcquireOperation running = operation;
    if (running != null && running.expects(acquisitionId)) {
      running.skipped();
    }
  }

  @Override
  public void accept(Grant granted) {
    Grant former = grant;
    if (former != null) {
      forget(former); // ended by a release that has not got to the strand yet
    }
    grant = granted;
    grants.add(granted);
  }

  void sessionLost() {
    AcquireOperation running = operation;
    if (running != null) {
      running.sessionLost();
    }
  }

  /**
   * Ends the hold with this token, if it is this claimant's and lives. Where the news comes before
   * the grant, the attempt has to know.
   */
  void lose(long token, LeaseLost.Reason reason, String message) {
    Grant current = grant;
    AcquireOperation running = operation;
    if (current != null && current.token() == token) {
      lose(current, reason, message);
    } else if (running != null) {
      running.ended(token);
    }
  }

  @Override
  public void losePastDeadline(Grant grant) {
    lose(
        grant,
        LeaseLost.Reason.UNREACHABLE,
        "The local deadline passed without a renewal acknowledged by the store; check the network, the disks and whether this process was paused");
  }

  @Override
  public void lose(Grant lost, LeaseLost.Reason reason, String message) {
    if (!lost.end()) {
      return;
    }
    forget(lost);
    LeaseLost loss = new LeaseLost(name, owner, lost.token(), reason, message);
    lossLog.lost(loss);
    meters.lost(name, reason);
    losses.deliver(loss);
  }

  /** The store cannot be asked any more, and its answers do not come. */
  void storeStopped(String why) {
    AcquireOperation running = operation;
    if (running != null) {
      running.storeStopped(why);
    }
  }

  /** The provider is being closed: what is under way fails. */
  void providerClosed() {
    AcquireOperation running = operation;
    if (running != null) {
      running.providerClosed();
    }
  }

  /** Ends a hold that is released together with all others; true if it lived. */
  @Override
  public boolean endForClose(Grant ending) {
    boolean lived = ending.end();
    forget(ending);
    return lived;
  }

  /** The provider has ended without being able to release this hold. */
  @Override
  public void lostByClose(Grant ended) {
    meters.lost(name, LeaseLost.Reason.CLOSED);
    losses.deliver(
        new LeaseLost(
            name,
            owner,
            ended.token(),
            LeaseLost.Reason.CLOSED,
            "The provider was closed without a confirmed release; the lease ends with its ttl"));
  }

  private void forget(Grant ended) {
    if (grant == ended) {
      grant = null;
      grants.remove(ended);
    }
  }
}
