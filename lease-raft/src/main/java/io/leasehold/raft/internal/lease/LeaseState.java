package io.leasehold.raft.internal.lease;

import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseLost;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.JvmExit;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.Completion;
import io.leasehold.raft.internal.session.CommandResult;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by all handles with one lease name and owner: at most one grant and one acquire
 * operation. Confined to the strand, except where noted.
 */
final class LeaseState extends Lockable implements AcquireOperation.Owner {

  private static final CompletableFuture<Void> RELEASED = CompletableFuture.completedFuture(null);

  private final ClientContext client;
  private final String name;
  private final String owner;

  private volatile @Nullable Grant grant;
  private volatile boolean releasesOnClose;
  private volatile boolean keepsLostGrants;
  private volatile boolean heldExternally;
  private volatile @Nullable DeferredRelease deferredRelease;
  private volatile boolean metered = true;
  private boolean heldByWaiter;
  private @Nullable AcquireOperation operation;
  private CompletableFuture<Void> lastRelease = RELEASED;

  LeaseState(ClientContext client, String name, String owner) {
    this.client = client;
    this.name = name;
    this.owner = owner;
  }

  @Override
  protected Object client() {
    return client;
  }

  /** Safe on any thread. */
  @Override
  protected void locked(@Nullable Thread holder) {
    Grant current = grant;
    if (current != null) {
      if (holder != null) {
        current.lockedBy = holder;
      }
      current.locked = true;
      client.locks().noteUse();
    }
  }

  /**
   * Returns whether a scope, lock or permit has a grant that is still valid, and can be unlocked.
   * Safe on any thread.
   */
  boolean isLocked() {
    Grant current = grant;
    return current != null
        && current.locked
        && current.isAliveAt(client.nowNanos())
        && !JvmExit.isCalledBy(current.lockedBy);
  }

  @Override
  protected boolean matches(LeaseSettings settings) {
    return name.equals(settings.name()) && owner.equals(settings.owner());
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
    return client.losses().register(this, handler);
  }

  /** See {@link ManualRelease}. Safe on any thread. */
  void keepLostGrants() {
    keepsLostGrants = true;
  }

  /** See {@link ExternalHolder}. Safe on any thread. */
  void holdExternally() {
    heldExternally = true;
  }

  /** Safe on any thread. */
  @Override
  public boolean hasDeferredRelease() {
    return deferredRelease != null;
  }

  /** Whether a lost grant is kept, or will be when the strand continues. Safe on any thread. */
  boolean awaitsRelease() {
    Grant current = grant;
    return (heldExternally && current != null && current.loss() != null) || hasDeferredRelease();
  }

  /** Sets whether closing the provider releases the lease. Safe on any thread. */
  void setReleasesOnClose(boolean releases) {
    releasesOnClose = releases;
  }

  @Override
  public boolean releasesOnClose() {
    return releasesOnClose;
  }

  /** Safe on any thread. */
  void excludeFromMeters() {
    metered = false;
  }

  /** Safe on any thread. */
  boolean isMetered() {
    return metered;
  }

  /** Records whether the holder is a recipe's caller that still waits. */
  void setHeldByWaiter(boolean waits) {
    heldByWaiter = waits;
    recount();
  }

  private void recount() {
    Grant current = grant;
    if (current != null) {
      client.grants().count(current, metered && !heldByWaiter);
    }
  }

  /** Logs and counts a loss. A close has one log line for all of its leases. */
  private void record(LeaseLost loss) {
    if (loss.reason() != LeaseLost.Reason.CLOSED) {
      client.lossLog().lost(loss);
    }
    if (metered && !heldByWaiter) {
      client.meters().lost(name, loss.reason());
    }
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
    if (client.runtime().isClosing()) {
      caller
          .future()
          .fail(
              new LeaseUnavailableException(
                  "The provider is closed; lease '%s' was not requested".formatted(name)));
      return;
    }
    if (operation == null) {
      operation = new AcquireOperation(client, this, settings);
      operation.begin(caller);
    } else if (operation.admits()) {
      operation.join(caller);
    } else {
      operation.deferred.add(() -> acquire(settings, caller));
    }
  }

  /** A caller has cancelled or completed its own future. */
  void callerGone() {
    if (operation != null) {
      operation.callerGone();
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
    ended.deferred.forEach(Runnable::run);
  }

  /**
   * Releases the current grant and undoes pending acquires. The caller's thread also ends the
   * grant, before or during this call, so that {@code checkAlive} does not wait for the strand.
   */
  void release(Completion<Void> future) {
    Grant current = grant;
    if (current != null) {
      if (!(current.isAliveAt(client.nowNanos()) && current.end())) {
        losePastDeadline(current); // no effect if the caller has ended it in time
      }
      forget(current);
      lastRelease = sendRelease(current.token());
    }
    sendDeferredRelease();
    if (operation != null && !operation.deferred.isEmpty()) {
      operation.deferred.add(() -> release(future)); // also undoes the deferred acquires
    } else if (operation != null) {
      operation.releaseAfterwards(failure -> {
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
            : client.afterRequestTimeout(() ->
                future.fail(
                    new LeaseIndeterminateException(
                        "The release of lease '%s' by '%s' was not confirmed within %s; retrying in the background. The lease expires after its TTL at the latest"
                            .formatted(
                                name, owner, DurationText.of(client.config().requestTimeout())))));
    CompletableFuture<Void> _ =
        pending.whenComplete((_, failure) -> {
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
    if (grant == abandoned && abandoned.isAbandoned() && abandoned.end()) {
      forget(abandoned);
      lastRelease = sendRelease(abandoned.token());
    }
  }

  /** Retried until the store responds or the session ends. */
  private CompletableFuture<Void> sendRelease(long token) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    client
        .releaser()
        .release(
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
    if (operation != null && operation.expects(acquisitionId)) {
      operation.handedOver(token, index);
      return true;
    }
    return false;
  }

  /**
   * Requests the lease again if this owner's queued acquire is missing from {@code waiting}, the
   * acquisition ids that the store had queued at this index.
   */
  void queuedOnlyIf(Set<Long> waiting, long index) {
    if (operation != null) {
      operation.queuedOnlyIf(waiting, index);
    }
  }

  void skipped(long acquisitionId) {
    if (operation != null && operation.expects(acquisitionId)) {
      operation.skipped();
    }
  }

  @Override
  public void accept(Grant granted) {
    Grant former = grant;
    if (former != null) {
      losePastDeadline(former);
      forget(former); // if a release has ended it, and has not reached the strand yet
    }
    grant = granted;
    client.grants().add(granted);
    recount();
  }

  void sessionLost() {
    // A deferred release can be sent now, because it has no effect in the next session.
    sendDeferredRelease();
    if (operation != null) {
      operation.sessionLost();
    }
  }

  /**
   * Ends the grant with this token. If the loss arrives before the grant, the operation records it.
   */
  void lose(long token, LeaseLost.Reason reason, String message) {
    Grant current = grant;
    if (current != null && current.token() == token) {
      lose(current, reason, message);
    } else if (operation != null) {
      operation.ended(token);
    }
  }

  @Override
  public void losePastDeadline(Grant grant) {
    String message =
        LossNotifier.pastDeadline(grant.validityNanos(), client.session().renewalIntervalNanos());
    lose(grant, LeaseLost.Reason.UNREACHABLE, message, true);
  }

  @Override
  public void lose(Grant lost, LeaseLost.Reason reason, String message) {
    lose(lost, reason, message, false);
  }

  private void lose(Grant lost, LeaseLost.Reason reason, String message, boolean overdue) {
    Loss loss = grant == lost ? client.losses().decide(lost, reason, message) : null;
    if (loss == null) {
      return;
    }
    if (keepsLostGrants) {
      client.releaser().leaveToExpire(lost.token());
    } else if (heldExternally) {
      deferRelease(lost, overdue);
    }
    // The grant stays current meanwhile, so the DeadlineWatch finds it if a meter blocks.
    try {
      client.grants().count(lost, false);
      record(loss.event());
    } finally {
      client.losses().deliver(lost);
      forget(lost);
    }
  }

  private record DeferredRelease(long token, Timer.Cancellable timer) {}

  /**
   * Delays the release of a lost grant until its TTL has elapsed. That takes only the margin if the
   * grant is past its deadline, and otherwise a full TTL, because it may have just been renewed.
   */
  private void deferRelease(Grant lost, boolean overdue) {
    sendDeferredRelease();
    long marginNanos = client.config().marginNanos(lost.validityNanos());
    Duration delay = Duration.ofNanos(overdue ? marginNanos : lost.validityNanos() + marginNanos);
    client.releaser().leaveToExpire(lost.token());
    deferredRelease =
        new DeferredRelease(lost.token(), client.runtime().after(delay, this::sendDeferredRelease));
  }

  private void sendDeferredRelease() {
    DeferredRelease deferred = deferredRelease;
    if (deferred != null) {
      deferredRelease = null;
      deferred.timer().cancel();
      lastRelease = sendRelease(deferred.token());
    }
  }

  /** Stops deferring the release of this grant, because the store has already ended it. */
  void freed(long token) {
    DeferredRelease deferred = deferredRelease;
    if (deferred != null && deferred.token() == token) {
      sendDeferredRelease();
    }
  }

  void storeStopped(String why) {
    if (operation != null) {
      operation.storeStopped(why);
    }
  }

  void providerClosed() {
    if (releasesOnClose) {
      sendDeferredRelease();
    }
    if (operation != null) {
      operation.providerClosed();
    }
  }

  /** Ends a grant without releasing it; returns false if the application has released it. */
  @Override
  public boolean endForClose(Grant ending) {
    ending.beginClose();
    forget(ending);
    return !ending.isReleased();
  }

  /** Reports that the provider closed without releasing this grant, unless it was released. */
  @Override
  public void lostByClose(Grant ended, String message) {
    Loss loss = client.losses().decide(ended, LeaseLost.Reason.CLOSED, message);
    if (loss != null) {
      record(loss.event());
      client.losses().deliver(ended);
    }
  }

  private void forget(Grant ended) {
    if (grant == ended) {
      grant = null;
      client.grants().remove(ended);
    }
  }
}
