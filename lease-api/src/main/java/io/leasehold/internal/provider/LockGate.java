package io.leasehold.internal.provider;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Admits one at a time of the locks that would otherwise share a grant. Thread-safe.
 *
 * <p>A lock enters, acquires the lease and calls {@link #hold}. If that grant ends, the next lock
 * evicts it, because it might never be unlocked. A lock must therefore {@link #pin} its grant
 * before any further request, so that the request cannot affect a successor's grant.
 */
public final class LockGate {

  /** A wait without a time limit. */
  public static final long FOREVER = Long.MAX_VALUE;

  /** The first waiter polls, because no handler is called if the lease is released directly. */
  private static final long POLL_NANOS = MILLISECONDS.toNanos(100);

  @SuppressWarnings("UnusedVariable") // A collected state would be recreated with a second gate.
  private final Object state;

  private final @Nullable Set<LockGate> keeper;

  private final Semaphore firstWaiter = new Semaphore(1, true);
  private final Semaphore permit = new Semaphore(1);

  /** Whoever clears this reference takes over the permit. */
  private final AtomicReference<@Nullable Hold> evictable = new AtomicReference<>();

  /** One grant of a lock, and the thread that acquired it. */
  public record Hold(Lease lease, long token, Thread thread) {

    /** Returns whether this grant is still valid. */
    public boolean isAlive() {
      return lease.fencingToken().equals(OptionalLong.of(token));
    }
  }

  /**
   * @param keeper contains this gate while its lock is held; null if the state keeps it
   */
  LockGate(Object state, @Nullable Set<LockGate> keeper) {
    this.state = state;
    this.keeper = keeper;
  }

  /** Enters if that is possible without waiting. */
  public boolean tryEnter() {
    evictIfLost();
    return permit.tryAcquire();
  }

  /**
   * Waits in FIFO order to enter.
   *
   * @return false on timeout
   * @throws IllegalStateException if the wait is {@link #FOREVER}, and a lock that this thread
   *     acquired is still held after one TTL. Until then, another thread may be about to unlock it
   */
  public boolean enter(Lease lease, long waitNanos) throws InterruptedException {
    if (waitNanos == FOREVER && isHeldByThisThread()) {
      LeaseSettings settings = lease.settings();
      if (await(settings.ttl().toNanos())) {
        return true;
      }
      if (isHeldByThisThread()) {
        throw new IllegalStateException(
            "This thread locked lease %s through another lock, which is still locked after %s; unlock that one first, or use tryLock with a timeout"
                .formatted(Quoted.text(settings.name()), DurationText.of(settings.ttl())));
      }
    }
    return waitNanos > 0 ? await(waitNanos) : tryEnter();
  }

  /** Records the grant of the lock that has entered, or undoes {@link #pin}. */
  public void hold(Hold hold) {
    if (keeper != null) {
      keeper.add(this);
    }
    evictable.set(hold);
  }

  /**
   * Prevents an eviction until the caller calls {@link #hold} or {@link #leave}.
   *
   * @return false if the grant has ended and its lock was evicted; then call neither
   */
  public boolean pin(Hold hold) {
    return evictable.compareAndSet(hold, null);
  }

  /** Admits the next lock. The caller has entered without a grant, or has pinned its grant. */
  public void leave() {
    if (keeper != null) {
      keeper.remove(this);
    }
    permit.release();
  }

  private boolean await(long waitNanos) throws InterruptedException {
    long startNanos = System.nanoTime();
    if (!firstWaiter.tryAcquire(waitNanos, NANOSECONDS)) {
      return false;
    }
    try {
      long leftNanos;
      do {
        evictIfLost();
        leftNanos = waitNanos - (System.nanoTime() - startNanos);
        if (permit.tryAcquire(Math.min(leftNanos, POLL_NANOS), NANOSECONDS)) {
          return true;
        }
      } while (leftNanos > POLL_NANOS);
      return false;
    } finally {
      firstWaiter.release();
    }
  }

  private void evictIfLost() {
    Hold hold = evictable.get();
    if (hold != null && !hold.isAlive() && pin(hold)) {
      leave();
    }
  }

  private boolean isHeldByThisThread() {
    Hold hold = evictable.get();
    return hold != null && hold.thread().equals(Thread.currentThread());
  }
}
