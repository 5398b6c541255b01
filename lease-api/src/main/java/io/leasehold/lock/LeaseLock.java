package io.leasehold.lock;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.GatedLease;
import io.leasehold.internal.provider.LockGate;
import io.leasehold.internal.provider.LockGate.Hold;
import io.leasehold.internal.provider.TransactionCheck;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link Lease} to {@link Lock}. While the lease is valid, at most one thread across all
 * processes holds the lock. Thread-safe.
 *
 * <p>Threads of this process queue locally in FIFO order, and the first one acquires the lease.
 * Share one instance, or create one per request: locks with the same provider, name and owner
 * exclude each other, also on {@linkplain Lease#fencingToken() decorated leases}. Do not acquire or
 * release the lease directly, because its handles share the lock's grant.
 *
 * <p>The lock has no owning thread, so any thread may unlock it. It is <b>not reentrant</b>: a
 * thread that locks one instance twice deadlocks. A waiting virtual thread does not pin its
 * carrier.
 *
 * <p>Inside a writing Spring transaction, the locking methods throw {@link IllegalStateException},
 * because the unlock would come before the commit.
 *
 * <p>If the store is unavailable, the locking methods throw the lease's {@link LeaseException} and
 * the lock is not acquired. The caller decides how long to retry, since a lost quorum or a closed
 * provider could otherwise block a thread forever. An interrupt or timeout withdraws the request,
 * even if the grant is already in flight.
 *
 * <p>In an outage, the threads that wait for one name and owner fail one after another, each after
 * its own request timeout. The eighth thus waits for eight timeouts, even with a lock per request.
 * Use {@link #tryLock(long, TimeUnit)} in request handlers, because its limit includes the local
 * queue.
 *
 * <p>If the provider closes while this is locked, the lease is left to expire, because the critical
 * section may still be running.
 *
 * <p>A held lock can be lost, for example in a pause longer than the TTL. Call {@link
 * #checkAlive()} before each step, and {@linkplain io.leasehold.fencing fence} reads and writes
 * with {@link #fencingToken()}. {@link #unlock()} also reports a loss. After a loss, other
 * instances do not wait for the unlock.
 */
public final class LeaseLock implements Lock {

  private final Lease lease;
  private final Runnable transactionCheck;

  /** Taken while a thread acquires or holds this instance, even after a loss. */
  private final Semaphore localPermit = new Semaphore(1, true);

  /** Excludes the other instances. Acquired after {@link #localPermit}. */
  private final GatedLease gated;

  private final AtomicReference<@Nullable Hold> held = new AtomicReference<>();

  /**
   * Creates a lock.
   *
   * @param lease must be used only through locks from now on
   */
  public LeaseLock(Lease lease) {
    this(lease, () -> TransactionCheck.beforeLocking(lease), () -> {});
  }

  /**
   * Creates a lock for a caller that knows the lease's provider, and so checks more exactly.
   *
   * @param onLostGrant runs if a grant is lost on arrival, and may throw to end the call
   */
  LeaseLock(Lease lease, Runnable transactionCheck, Runnable onLostGrant) {
    this.lease = requireNonNull(lease, "lease");
    this.transactionCheck = transactionCheck;
    this.gated = new GatedLease(lease, onLostGrant);
  }

  /**
   * Waits indefinitely for the lock. An interrupt is preserved and does not end the wait.
   *
   * @throws LeaseException if the store is unavailable; the lock is not acquired
   * @throws IllegalStateException if this thread has waited one TTL for a lock that it acquired
   *     itself through another instance
   */
  @Override
  public void lock() {
    transactionCheck.run();
    localPermit.acquireUninterruptibly();
    var _ = take(gated::acquireUninterruptibly);
  }

  /**
   * Waits for the lock until the thread is interrupted.
   *
   * @throws InterruptedException if interrupted; the request is withdrawn
   * @throws LeaseException if the store is unavailable; the lock is not acquired
   * @throws IllegalStateException if this thread has waited one TTL for a lock that it acquired
   *     itself through another instance
   */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    transactionCheck.run();
    localPermit.acquire();
    var _ = take(() -> gated.acquire(LockGate.FOREVER, /* strict= */ true));
  }

  /**
   * Acquires the lock if it is free. Unless another local thread has it, this calls {@link
   * Lease#acquire()}, which takes one round trip, or up to {@link LeaseSettings#acquireRetries()}
   * attempts under contention. Not interruptible.
   *
   * @return false if another thread has the lock or another holder definitely has the lease
   * @throws LeaseException if the store is unavailable; the lock is not acquired
   */
  @Override
  public boolean tryLock() {
    transactionCheck.run();
    return localPermit.tryAcquire() && take(gated::tryAcquire);
  }

  /**
   * Waits for the lock for at most the given time, even if the store does not respond.
   *
   * @param time zero or less is the same as {@link #tryLock()}
   * @return false on timeout; the request is withdrawn
   * @throws InterruptedException if interrupted; the request is withdrawn
   * @throws LeaseException if the store is unavailable; the lock is not acquired
   */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (time <= 0) {
      return tryLock();
    }
    transactionCheck.run();
    long startNanos = System.nanoTime();
    if (!localPermit.tryAcquire(time, unit)) {
      return false;
    }
    long leftNanos = unit.toNanos(time) - (System.nanoTime() - startNanos);
    return take(() -> gated.acquire(leftNanos, /* strict= */ true));
  }

  /**
   * Releases the lease and waits uninterruptibly for the store's response. The lock becomes
   * available to other local threads even if this method throws. A release that the store does not
   * confirm is logged, and {@linkplain Lease#release() retried in the background}.
   *
   * @throws LockLostException if the lease had been lost, so another holder may have overlapped
   *     with the critical section
   * @throws IllegalMonitorStateException if the lock is not locked
   */
  @Override
  public void unlock() {
    Hold ended = held.getAndSet(null);
    if (ended == null) {
      throw notLocked();
    }
    try {
      if (!gated.release(ended)) {
        throw new LockLostException(name(), ended.token());
      }
    } finally {
      localPermit.release();
    }
  }

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("LeaseLock does not support conditions");
  }

  /**
   * Returns whether this is locked and its lease is still valid; see {@link Lease#checkAlive()}.
   * Local and non-blocking.
   */
  public boolean checkAlive() {
    Hold current = held.get();
    return current != null && current.isAlive();
  }

  /**
   * Returns the fencing token obtained when locking. It does not change after a loss, so a resource
   * that has seen the next holder's token rejects it.
   *
   * @throws IllegalMonitorStateException if the lock is not locked
   */
  public long fencingToken() {
    Hold current = held.get();
    if (current == null) {
      throw notLocked();
    }
    return current.token();
  }

  private interface Acquire<X extends Exception> {
    @Nullable Hold run() throws X;
  }

  /** The caller has the local permit. This returns it, unless the acquire gets a grant. */
  private <X extends Exception> boolean take(Acquire<X> acquire) throws X {
    Hold hold = null;
    try {
      hold = acquire.run();
      held.set(hold);
      return hold != null;
    } finally {
      if (hold == null) {
        localPermit.release();
      }
    }
  }

  private IllegalMonitorStateException notLocked() {
    return new IllegalMonitorStateException("lease %s is not locked".formatted(name()));
  }

  private String name() {
    return lease.settings().name();
  }
}
