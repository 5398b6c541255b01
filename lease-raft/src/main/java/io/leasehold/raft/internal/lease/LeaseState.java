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
 * The state shared by all handles with one lease name and owner: at most one grant and one acquire
 * operation. Confined to the strand, except where noted.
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

  /** Registers a loss handler, which keeps this state reachable. Safe on any thread. */
  Subscription onLost(Consumer<LeaseLost> handler) {
    Subscription registration = losses.register(handler);
    pinned.add(this);
    return () -> {
      registration.close();
      if (losses.isEmpty()) {
        pinned.remove(this);
      }
      if (!losses.isEmpty()) {
        pinned.add(this); // a handler was registered concurrently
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

  /** Returns the current grant, which may have ended. Safe on any thread. */
  @Override
  public @Nullable Grant grant() {
    return grant;
  }

  void acquire(LeaseSettings settings, AcquireCaller caller) {
    if (caller.isGone()) {
      return; // cancelled while waiting for an earlier operation
    }
    if (runtime.isClosing()) {
      caller
          .future()
          .fail(
              new LeaseUnavailableException(
                  "The provider is closed; lease '%s' was not requested".formatted(name)));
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

  /** A caller has cancelled or completed its own future. */
  void callerGone() {
    AcquireOperation current = operation;
    if (current != null) {
      current.callerGone();
    }
  }

  /** Runs the deferred releases, then the deferred calls. */
  @Override
  public void operationEnded(AcquireOperation ended, Runnable releases) {
    if (operation != ended) {
      return;
    }
    operation = null;
    releases.run();
    // In call order: an acquire starts the next operation, which may defer the rest again.
    List<Runnable> waiting = List.copyOf(afterOperation);
    afterOperation.clear();
    waiting.forEach(Runnable::run);
  }

  /**
   * Releases the current grant and undoes pending acquires.
   *
   * @param ended the grant that the caller's thread has already ended, so that {@code checkAlive}
   *     is false before anything is sent
   */
  void release(@Nullable Grant ended, Completion<Void> future) {
    Grant current = grant;
    if (current != null && (ended == null || ended == current)) {
      if (ended == null && !current.isAliveAt(runtime.nowNanos())) {
        losePastDeadline(current); // the deadline passed before the release
      }
      current.end();
      forget(current);
      lastRelease = sendRelease(current.token());
    }
    AcquireOperation running = operation;
    if (!afterOperation.isEmpty()) {
      afterOperation.add(() -> release(null, future)); // also undoes the deferred acquires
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

  /** Completes the future once the store has confirmed the last release. */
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
                            "The release of lease '%s' by '%s' was not confirmed within %s; retrying in the background. The lease expires after its TTL at the latest"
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

  /** Releases a grant that is no longer wanted when it arrives. */
  @Override
  public void undo(long token) {
    lastRelease = sendRelease(token);
  }

  /** Releases a grant that no caller received. An operation that is confirming it starts over. */
  @Override
  public void releaseIfAbandoned(Grant abandoned) {
    if (grant == abandoned && abandoned.recipients().haveLeft() && abandoned.end()) {
      forget(abandoned);
      lastRelease = sendRelease(abandoned.token());
    }
  }

  /** Retried until the store responds or the session ends. */
  private CompletableFuture<Void> sendRelease(long token) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    releaser.release(
        name,
        token,
        answer -> {
          if (answer instanceof CommandResult.Stopped stopped) {
            released.completeExceptionally(
                new LeaseIndeterminateException(
                    "The release of lease '%s' by '%s' was not confirmed, so the lease expires after its TTL at the latest: %s"
                        .formatted(name, owner, stopped.why())));
          } else {
            released.complete(null);
          }
        });
    return released;
  }

  /**
   * Accepts a hand-over, which may be reported more than once.
   *
   * @return whether the grant is held or expected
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

  /** Reports all acquisition ids that the store had queued at this index. */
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
      forget(former); // ended by a release that has not reached the strand yet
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
   * Ends the grant with this token. If the loss arrives before the grant, the operation records it.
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

  void storeStopped(String why) {
    AcquireOperation running = operation;
    if (running != null) {
      running.storeStopped(why);
    }
  }

  void providerClosed() {
    AcquireOperation running = operation;
    if (running != null) {
      running.providerClosed();
    }
  }

  /** Ends a grant without releasing it; returns false if it had already ended. */
  @Override
  public boolean endForClose(Grant ending) {
    boolean lived = ending.end();
    forget(ending);
    return lived;
  }

  /** Reports that the provider closed without releasing this grant. */
  @Override
  public void lostByClose(Grant ended) {
    meters.lost(name, LeaseLost.Reason.CLOSED);
    losses.deliver(
        new LeaseLost(
            name,
            owner,
            ended.token(),
            LeaseLost.Reason.CLOSED,
            "The provider was closed without a confirmed release; the lease expires after its TTL"));
  }

  private void forget(Grant ended) {
    if (grant == ended) {
      grant = null;
      grants.remove(ended);
    }
  }
}
