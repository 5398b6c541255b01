package io.leasehold.internal.provider;

import static io.leasehold.internal.provider.LockGate.FOREVER;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.internal.provider.LockGate.Hold;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases a lock's lease through its {@link LockGate}. An acquire returns null if it
 * gets no grant in time, and a grant that is lost on arrival does not end its wait. It throws the
 * store's {@link LeaseException}, or a {@link CompletionException} for another failure.
 * Thread-safe.
 */
public final class GatedLease {

  private static final Duration LONG_WAIT = Duration.ofDays(365);

  private final Lease lease;
  private final LockGate gate;
  private final Runnable onLostGrant;

  private interface Request<X extends Exception> {
    boolean isGranted(long leftNanos) throws X;
  }

  /**
   * Lets the lease expire at a close, because the critical section may then still be running.
   *
   * @param onLostGrant runs if a grant is lost on arrival, and may throw to end the acquire
   */
  public GatedLease(Lease lease, Runnable onLostGrant) {
    this.lease = lease;
    this.onLostGrant = onLostGrant;
    lease.expireOnClose();
    this.gate = Lockable.gateOf(lease);
  }

  /** Returns the rest of a wait, which is never negative. {@link LockGate#FOREVER} stays so. */
  public static long leftNanos(long waitNanos, long sinceNanos) {
    return waitNanos == FOREVER
        ? FOREVER
        : waitNanos - Math.min(waitNanos, System.nanoTime() - sinceNanos);
  }

  /** Makes one attempt, and waits uninterruptibly for the store's response. */
  public @Nullable Hold tryAcquire() {
    return gate.tryEnter() ? request(0, 0, _ -> join(lease.acquire().toCompletableFuture())) : null;
  }

  /** Waits indefinitely. An interrupt is preserved, and keeps the place in the lease's queue. */
  public @Nullable Hold acquireUninterruptibly() {
    return enterUninterruptibly() ? request(FOREVER, 0, left -> join(send(left))) : null;
  }

  /**
   * Waits for the gate and the lease. An interrupt or a timeout withdraws the request.
   *
   * @param strict whether the wait also limits the time for the store's response
   */
  public @Nullable Hold acquire(long waitNanos, boolean strict) throws InterruptedException {
    long sinceNanos = System.nanoTime();
    Request<InterruptedException> request =
        left -> (left > 0 || !strict) && await(send(left), left, strict);
    return gate.enter(lease, waitNanos) ? request(waitNanos, sinceNanos, request) : null;
  }

  /** Sends requests for a grant that is still valid, while no other lock can replace it. */
  public void ifAlive(Hold hold, Runnable requests) {
    if (gate.pin(hold)) {
      try {
        if (hold.isAlive()) {
          requests.run();
        }
      } finally {
        gate.hold(hold);
      }
    }
  }

  /** Releases a grant and waits uninterruptibly for the store. Returns false if it was lost. */
  public boolean release(Hold hold) {
    if (!gate.pin(hold)) {
      return false;
    }
    try {
      boolean alive = hold.isAlive();
      if (alive) {
        ReleaseAfterWork.start(lease).await();
      }
      return alive;
    } finally {
      gate.leave();
    }
  }

  /** The caller has entered the gate. This leaves it again, unless there is a grant. */
  private <X extends Exception> @Nullable Hold request(
      long waitNanos, long sinceNanos, Request<X> request) throws X {
    Hold hold = null;
    try {
      boolean again = true;
      while (hold == null && again) {
        boolean granted = request.isGranted(leftNanos(waitNanos, sinceNanos));
        hold = granted ? recordGrant() : null;
        // A release through another handle ends even an unlimited wait without a grant.
        again = waitNanos == FOREVER || (granted && leftNanos(waitNanos, sinceNanos) > 0);
      }
      return hold;
    } finally {
      if (hold == null) {
        gate.leave();
      }
    }
  }

  private @Nullable Hold recordGrant() {
    OptionalLong token = lease.fencingToken();
    if (token.isEmpty()) {
      onLostGrant.run();
      return null;
    }
    Hold hold = new Hold(lease, token.getAsLong(), Thread.currentThread());
    Lockable.reportLocked(lease);
    gate.hold(hold);
    return hold;
  }

  private boolean enterUninterruptibly() {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return gate.enter(lease, FOREVER);
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private CompletableFuture<Boolean> send(long waitNanos) {
    Duration maxWait = waitNanos == FOREVER ? LONG_WAIT : Duration.ofNanos(waitNanos);
    return lease.acquire(maxWait).toCompletableFuture();
  }

  private boolean await(CompletableFuture<Boolean> response, long leftNanos, boolean strict)
      throws InterruptedException {
    try {
      return strict ? response.get(leftNanos, NANOSECONDS) : response.get();
    } catch (ExecutionException failed) {
      throw failure(failed.getCause());
    } catch (TimeoutException _) {
      return grantedBeforeCancel(response);
    } catch (InterruptedException interrupted) {
      if (grantedBeforeCancel(response)) {
        var unusedRelease = lease.release();
      }
      throw interrupted;
    }
  }

  /** Cancels an acquire. Returns true if it had already succeeded. */
  private static boolean grantedBeforeCancel(CompletableFuture<Boolean> response) {
    return !response.cancel(false) && !response.isCompletedExceptionally() && response.join();
  }

  private static boolean join(CompletableFuture<Boolean> response) {
    try {
      return response.join();
    } catch (CompletionException failed) {
      throw failure(failed.getCause());
    }
  }

  private static RuntimeException failure(@Nullable Throwable cause) {
    return cause instanceof LeaseException known ? known : new CompletionException(cause);
  }
}
