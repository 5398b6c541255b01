package io.leasehold.spring;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.concurrent.Futures;
import io.leasehold.internal.provider.GatedLease;
import io.leasehold.internal.provider.LockGate.Hold;
import java.util.ConcurrentModificationException;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * The in-process state of one lock: a mutex whose owner holds, or has lost, the lease. Thread-safe.
 */
final class LocalLock {

  private final String name;
  private final ReentrantLock mutex = new ReentrantLock();

  /** Written only by the mutex's owner. */
  private volatile @Nullable Grant grant;

  /**
   * The number of waiting threads plus the hold count. Accessed only in the table's atomic updates.
   */
  int users;

  LocalLock(String name) {
    this.name = name;
  }

  boolean isHeldByThisThread() {
    return mutex.isHeldByCurrentThread();
  }

  OptionalLong fencingToken() {
    Grant current = grant;
    return current != null && current.hold().isAlive()
        ? OptionalLong.of(current.hold().token())
        : OptionalLong.empty();
  }

  /**
   * Acquires or re-enters the lock.
   *
   * @param waitNanos the maximum total wait for the mutex and the lease
   */
  boolean take(LeaseProvider leases, LeaseSettings settings, long waitNanos)
      throws InterruptedException {
    long sinceNanos = System.nanoTime();
    if (!mutex.tryLock(waitNanos, NANOSECONDS)) {
      return false;
    }
    boolean taken = false;
    try {
      taken =
          mutex.getHoldCount() > 1
              ? takeAgain()
              : acquire(leases.lease(settings), GatedLease.leftNanos(waitNanos, sinceNanos));
      return taken;
    } finally {
      if (!taken) {
        mutex.unlock();
      }
    }
  }

  private boolean takeAgain() {
    if (fencingToken().isEmpty()) {
      throw new CannotAcquireLockException(
          "Lock '"
              + name
              + "' was lost while this thread held it; unlock it before locking it again");
    }
    return true;
  }

  /** The gate excludes the locks of other registries with the same provider, name and owner. */
  private boolean acquire(Lease lease, long waitNanos) throws InterruptedException {
    GatedLease gated = new GatedLease(lease, () -> {});
    try {
      Hold hold = gated.acquire(waitNanos, /* strict= */ false);
      grant = hold == null ? null : new Grant(gated, hold);
      return hold != null;
    } catch (LeaseException | CompletionException e) {
      throw new CannotAcquireLockException(failed("be acquired", e), Futures.unwrap(e));
    }
  }

  /** Asks the store whether the lease is still held. */
  void confirm() {
    Grant held = current();
    held.lease().ifAlive(held.hold(), () -> acquireAgain(held.hold()));
    if (!held.hold().isAlive()) {
      throw new IllegalStateException("Lock '" + name + "' was lost");
    }
  }

  private void acquireAgain(Hold hold) {
    try {
      if (hold.lease().acquire().toCompletableFuture().join() && !hold.isAlive()) {
        // The lease was lost, and the confirmation obtained a new, unwanted grant.
        var unusedReleased = hold.lease().release();
      }
    } catch (CompletionException e) {
      throw new DataAccessResourceFailureException(failed("be confirmed", e), e.getCause());
    }
  }

  /** Decrements the hold count and releases the lease at zero. The caller must hold the mutex. */
  void unlock() {
    try {
      if (mutex.getHoldCount() == 1) {
        release(current());
      }
    } finally {
      mutex.unlock();
    }
  }

  private void release(Grant held) {
    grant = null;
    if (!held.lease().release(held.hold())) {
      throw new ConcurrentModificationException(
          "Lock '" + name + "' was lost before it was unlocked; another holder may have had it");
    }
  }

  private Grant current() {
    Grant current = grant;
    if (current == null) {
      throw new IllegalStateException("the mutex is held without a grant");
    }
    return current;
  }

  private String failed(String what, Exception failure) {
    return "Lock '%s' could not %s: %s".formatted(name, what, Futures.unwrap(failure).getMessage());
  }

  /** One grant of the lease. */
  private record Grant(GatedLease lease, Hold hold) {}
}
