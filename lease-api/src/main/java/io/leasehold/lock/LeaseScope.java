package io.leasehold.lock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.text.Quoted;
import io.leasehold.time.DurationText;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lease held for the duration of a try-with-resources block. Thread-safe.
 *
 * <pre>{@code
 * try (LeaseScope lease = LeaseScope.acquire(leases, "invoices", ttl, maxWait)) {
 *   while (work.remains() && lease.checkAlive()) {
 *     work.doNext(lease.fencingToken());
 *   }
 * } // throws LockLostException if the lease was lost before this point
 * }</pre>
 *
 * <p>Each scope has its own generated owner, so scopes exclude each other within one process too,
 * and are not reentrant. If the provider closes while a scope is open, the lease is left to expire.
 */
public final class LeaseScope implements AutoCloseable {

  private final LeaseLock lock;
  private final long fencingToken;
  private final AtomicBoolean closed = new AtomicBoolean();

  private LeaseScope(LeaseLock lock) {
    this.lock = lock;
    this.fencingToken = lock.fencingToken();
  }

  /**
   * Blocks until the lease is acquired. The lease is not held after any exception.
   *
   * @param ttl how long the lease outlives its last renewal; renewal is automatic
   * @param maxWait how long to wait for the lease; zero makes a single attempt
   * @throws TimeoutException if the lease was not acquired within {@code maxWait}
   * @throws LeaseException if the store is unavailable
   */
  public static LeaseScope acquire(
      LeaseProvider leases, String name, Duration ttl, Duration maxWait)
      throws InterruptedException, TimeoutException {
    if (maxWait == null || maxWait.isNegative()) {
      throw new InvalidLeaseArgumentException("maxWait", "must be zero or more: " + maxWait);
    }
    Lease lease =
        leases.lease(
            LeaseSettings.of(name, "scope-" + UUID.randomUUID(), ttl).withAcquireRetries(1));
    LeaseLock lock = new LeaseLock(lease);
    if (!lock.tryLock(NANOSECONDS.convert(maxWait), NANOSECONDS)) {
      throw new TimeoutException(
          "Lease " + Quoted.text(name) + " was not acquired within " + DurationText.of(maxWait));
    }
    return new LeaseScope(lock);
  }

  /** Returns the fencing token of this grant. It does not change after a loss or a release. */
  public long fencingToken() {
    return fencingToken;
  }

  /** Returns whether the lease is still held; see {@link Lease#checkAlive()}. */
  public boolean checkAlive() {
    return lock.checkAlive();
  }

  /**
   * Releases the lease and waits for the store's response. Further calls have no effect.
   *
   * @throws LockLostException if the lease had been lost, so another holder may have overlapped
   *     with the block
   * @throws LeaseIndeterminateException if the lease was held to the end but the store did not
   *     confirm the release, which is retried in the background
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      lock.unlock();
    }
  }
}
