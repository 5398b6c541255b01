package io.leasehold.spring;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.LockGate;
import io.leasehold.internal.provider.LockGate.Hold;
import io.leasehold.internal.provider.Lockable;
import io.leasehold.internal.provider.ReleaseAfterWork;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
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
    return current != null && current.isAlive()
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
      if (mutex.getHoldCount() > 1) {
        taken = takeAgain();
      } else {
        taken = enterAndAcquire(leases.lease(settings), waitNanos, sinceNanos);
      }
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
  private boolean enterAndAcquire(Lease lease, long waitNanos, long sinceNanos)
      throws InterruptedException {
    LockGate gate = Lockable.gateOf(lease);
    if (!gate.enter(lease, leftNanos(waitNanos, sinceNanos))) {
      return false;
    }
    boolean taken = false;
    try {
      taken = acquire(lease, gate, Duration.ofNanos(leftNanos(waitNanos, sinceNanos)));
      return taken;
    } finally {
      if (!taken) {
        gate.leave();
      }
    }
  }

  private static long leftNanos(long waitNanos, long sinceNanos) {
    return waitNanos == LockGate.FOREVER
        ? waitNanos
        : waitNanos - Math.min(waitNanos, System.nanoTime() - sinceNanos);
  }

  private boolean acquire(Lease lease, LockGate gate, Duration maxWait)
      throws InterruptedException {
    // Do not release the lease when the provider closes: this thread may still be using the lock.
    lease.expireOnClose();
    CompletableFuture<Boolean> asked = lease.acquire(maxWait).toCompletableFuture();
    try {
      if (!asked.get()) {
        return false;
      }
    } catch (InterruptedException e) {
      undo(asked, lease);
      throw e;
    } catch (ExecutionException e) {
      throw new CannotAcquireLockException(failed("be acquired", e), e.getCause());
    }
    long token =
        lease
            .fencingToken()
            .orElseThrow(() ->
                new CannotAcquireLockException(
                    "Lock '" + name + "' was lost immediately after it was granted"));
    Hold hold = new Hold(lease, token, Thread.currentThread());
    Lockable.reportLocked(lease);
    grant = new Grant(gate, hold);
    gate.hold(hold);
    return true;
  }

  /** Withdraws an acquire, or releases the lease if the acquire has already completed. */
  private static void undo(CompletableFuture<Boolean> asked, Lease lease) {
    if (!asked.cancel(true)) {
      var unusedReleased = lease.release(); // not awaited, since the thread was interrupted
    }
  }

  /** Asks the store whether the lease is still held. */
  void confirm() {
    Grant held = current();
    if (held.gate().pin(held.hold())) {
      try {
        if (held.isAlive() && await(held.lease().acquire(), "be confirmed") && !held.isAlive()) {
          // The lease was lost, and the confirmation obtained a new, unwanted grant.
          var unusedReleased = held.lease().release();
        }
      } finally {
        held.gate().hold(held.hold());
      }
    }
    if (!held.isAlive()) {
      throw new IllegalStateException("Lock '" + name + "' was lost");
    }
  }

  private <T> T await(CompletionStage<T> response, String what) {
    try {
      return response.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new DataAccessResourceFailureException(failed(what, e), e.getCause());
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
    boolean pinned = held.gate().pin(held.hold());
    try {
      if (!pinned || !held.isAlive()) {
        throw new ConcurrentModificationException(
            "Lock '" + name + "' was lost before it was unlocked; another holder may have had it");
      }
      ReleaseAfterWork.start(held.lease()).await();
    } finally {
      if (pinned) {
        held.gate().leave();
      }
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
    Throwable cause = failure.getCause();
    return "Lock '%s' could not %s: %s"
        .formatted(name, what, cause == null ? failure : cause.getMessage());
  }

  /** One grant of the lease. */
  private record Grant(LockGate gate, Hold hold) {

    Lease lease() {
      return hold.lease();
    }

    boolean isAlive() {
      return hold.isAlive();
    }
  }
}
