package io.leasehold;

import io.leasehold.internal.text.NoCheckpoints;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A handle for a named, exclusive lease with a time to live (TTL). A lease has at most one holder
 * at a time. It is renewed automatically, and expires when the holder stops renewing it.
 *
 * <p>A handle is reusable: it can be acquired again after a loss, a release or a failure. It is
 * thread-safe, and a grant is not tied to the acquiring thread. Handles from one provider with the
 * same name and owner share one grant. Different owners exclude each other, as does the same owner
 * in two processes.
 *
 * <p>A process can pause for any length of time between {@link #checkAlive()} and a write. A
 * resource that must never see two writers has to compare {@link #fencingToken() fencing tokens}
 * and reject older ones, and a new holder has to {@linkplain io.leasehold.fencing store its token
 * there before it reads}. This is true of every lease service (see Kleppmann, "How to do
 * distributed locking", 2016, and the README of etcd's contrib/lock).
 *
 * <p>Stages complete and handlers run on the provider's callback executor, so dependent actions and
 * handlers may block. Loss handlers do not wait for them to finish. Waiting for a stage does not
 * require a free callback thread. As with any Java future, an action that is attached while the
 * stage completes may run on the waiting thread.
 */
public interface Lease {

  /** Returns this handle's settings. */
  LeaseSettings settings();

  /**
   * Tries to acquire the lease, making up to {@link LeaseSettings#acquireRetries()} attempts while
   * another holder has it.
   *
   * <p>If the lease is already held, this confirms it with the store. Either the result is {@code
   * true} and the token is unchanged, or the loss is detected and a new attempt is made. A new
   * grant always has a greater fencing token than all earlier ones. Calls made while an attempt is
   * in progress share that attempt.
   *
   * @return completes with {@code true} once the store has applied the grant, or with {@code false}
   *     if another holder definitely had the lease at the last attempt; never with null. Fails with
   *     {@link LeaseUnavailableException} if the attempt had no effect, or with {@link
   *     LeaseIndeterminateException} if its outcome is unknown, in which case any grant is released
   *     in the background
   */
  CompletionStage<Boolean> acquire();

  /**
   * Tries to acquire the lease, waiting in its queue while another holder has it. The command that
   * frees the lease also grants it to the next waiter, in FIFO order. Waiters whose process has
   * died are skipped.
   *
   * <p>Cancelling the returned stage's {@linkplain CompletionStage#toCompletableFuture() future}
   * leaves the queue, and releases the lease if it was already granted. An attempt shared by
   * several calls is withdrawn when the last of them is cancelled. Cancelling or timing out a
   * derived stage cancels a pending acquire too, unless another stage or thread waits for it.
   * Ending a {@linkplain java.util.concurrent.CompletableFuture#copy() copy} cancels nothing.
   *
   * @param maxWait the maximum time in the queue; zero is the same as {@link #acquire()}
   * @return the same results as {@link #acquire()}; {@code false} once {@code maxWait} has elapsed
   *     and the waiter has left the queue
   * @throws IllegalArgumentException if {@code maxWait} is null or negative
   */
  CompletionStage<Boolean> acquire(Duration maxWait);

  /**
   * Releases the lease, or does nothing if it is not held. For the current grant, {@link
   * #checkAlive()} becomes false before this method returns and before the request is sent. {@link
   * #onLost} handlers are not called.
   *
   * <p>An acquire in flight is awaited and then undone. If its grant is just arriving, {@code
   * checkAlive()} can be true after this method returns, but only while the store has that grant,
   * and not once the stage has completed. A queued acquire leaves the queue and completes with
   * {@code false}. A release never affects a later acquire, a later grant or another holder's
   * grant.
   *
   * <p>Once {@link LeaseProvider#close()} has begun, a successful release says nothing about the
   * store, because the close may already have ended the hold. The lease can then stay held there
   * until it expires, and {@link #onLost} can still report its loss after the release. To know that
   * the lease is free, await the release before you close.
   *
   * @return completes when the store has freed the lease, or if it was not held. Fails with {@link
   *     LeaseIndeterminateException} if the outcome is unknown, in which case the release is
   *     retried in the background for as long as the store may still have the grant
   */
  CompletionStage<Void> release();

  /**
   * Returns whether the lease is held and its local deadline has not passed. This method does no
   * I/O, locking or allocation, so any thread may call it frequently. For a given grant, the result
   * never changes from false to true.
   *
   * <p>After a process pause longer than the TTL, the first call returns false. The same applies
   * after a system suspend on Linux; elsewhere, and on etcd and Kubernetes, a suspend is detected
   * within 100 ms of resuming.
   */
  boolean checkAlive();

  /**
   * Returns the time until the local deadline, or zero if the lease is not held. Each renewal
   * extends it. It is less than the TTL, because the holder gives up before the store expires the
   * lease. Start work that takes longer only if it can be stopped.
   */
  Duration remaining();

  /**
   * Returns the fencing token of the current grant, or empty if the lease is not held. Each token
   * is greater than all earlier ones.
   *
   * <p>Tokens are large, have gaps and fit in 53 bits. They start at the cluster's creation time in
   * seconds, shifted left by 20 bits, so that a recreated cluster continues above the old one.
   *
   * <p>Locks, Spring's lock registries and singletons with the same provider, name and owner share
   * a grant. Behind a decorator, they find each other through this call, {@link #remaining()} or
   * {@link #onLost}. If none reaches a built-in provider on the calling thread, they exclude all
   * others on such leases with the same name and owner, even those of another store. They do not
   * exclude those on a built-in provider's own handles, so give these another owner.
   *
   * <p>If a decorator acquires further leases, they share their grants like any other handles.
   */
  OptionalLong fencingToken();

  /**
   * Registers a handler that is called exactly once for each grant lost while it is registered,
   * whichever handle acquired the grant. It is not called for a release, a failed acquire or an
   * earlier loss, and it stays registered for later grants. {@link #checkAlive()} is already false
   * when it runs. A handler may unsubscribe, acquire, release or block. Its exceptions are logged
   * and do not affect other handlers.
   *
   * <p>The next holder may start before the handler runs, so guard work with {@link #checkAlive()}.
   *
   * @return a subscription that removes the handler when closed
   */
  Subscription onLost(Consumer<LeaseLost> handler);

  /**
   * Returns a grant's access to this lease's checkpoint. No request is sent. The result stays tied
   * to that grant, so its saves fail after a loss even if this handle is acquired again. A
   * decorator must forward this method.
   *
   * @param fencingToken the grant's {@linkplain #fencingToken() token}
   * @throws UnsupportedOperationException if the store has no checkpoints, which is the default
   */
  default Checkpoint checkpoint(long fencingToken) {
    throw NoCheckpoints.in(this, "Lease.checkpoint");
  }

  /**
   * Makes {@link LeaseProvider#close()} release this lease, without reporting a loss. The next
   * holder can then start immediately, so call this only if the guarded work cannot outlast the
   * close, as when {@link LeaseProvider#beforeClose} stops it.
   *
   * <p>Applies to the current grant and all later ones of this name and owner, at least while this
   * handle is reachable, and until {@link #expireOnClose()} is called. The default implementation
   * does nothing; a decorator must forward both methods.
   */
  default void releaseOnClose() {}

  /**
   * Undoes {@link #releaseOnClose()}, so that {@link LeaseProvider#close()} leaves this lease to
   * expire, as it does by default. The holder then gets a loss with {@link
   * LeaseLost.Reason#CLOSED}, and the store frees the lease one TTL after its last renewal. {@link
   * #release()} is not affected.
   */
  default void expireOnClose() {}
}
