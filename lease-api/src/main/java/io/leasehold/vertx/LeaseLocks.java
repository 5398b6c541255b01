package io.leasehold.vertx;

import static java.util.Objects.requireNonNull;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Cluster-wide locks like those of {@link io.vertx.core.shareddata.SharedData}. Each lock is a
 * lease of the same name, so it needs no cluster manager, can be lost, and has a fencing token.
 *
 * <p>Each lock has its own owner, {@code OWNER/vertx-N}, so calls also exclude each other within
 * one process. Waiters are served in FIFO order. No method blocks, and futures complete on the
 * caller's context. Thread-safe.
 *
 * <p>Closing Vert.x or undeploying the calling verticle cancels a pending request. A lock that the
 * caller already has is released only by the caller; if the provider closes first, it is left to
 * expire.
 */
public final class LeaseLocks {

  private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;

  /** Numbers the locks across all instances in this process. */
  private static final AtomicLong LOCKS = new AtomicLong();

  private final Vertx vertx;
  private final LeaseProvider leases;
  private final LeaseSettings template;

  /**
   * Creates a source of locks.
   *
   * @param template supplies the owner and TTL. Each lease has its lock's name, and reclaim is
   *     disabled
   */
  public LeaseLocks(Vertx vertx, LeaseProvider leases, LeaseSettings template) {
    this.vertx = requireNonNull(vertx, "vertx");
    this.leases = requireNonNull(leases, "leases");
    this.template = requireNonNull(template, "template").withAcquireRetries(1).withReclaim(false);
  }

  /** Calls {@link #getLockWithTimeout} with a timeout of ten seconds. */
  public Future<LeasedLock> getLock(String name) {
    return getLockWithTimeout(name, DEFAULT_TIMEOUT_MILLIS);
  }

  /**
   * Acquires a lock, waiting in the lease's queue.
   *
   * @param name the name of the lock and its lease
   * @param timeoutMillis the maximum wait; zero or less does not wait. Use it instead of {@code
   *     Future.timeout}, which cannot withdraw a request
   * @return the lock. Fails on timeout, or with an {@link io.leasehold.LeaseException} if the store
   *     is unavailable
   * @throws IllegalArgumentException if the name is not a valid lease name
   */
  public Future<LeasedLock> getLockWithTimeout(String name, long timeoutMillis) {
    Context context = vertx.getOrCreateContext();
    Lease lease =
        leases.lease(
            template
                .withName(name)
                .withOwner(template.owner() + "/vertx-" + LOCKS.incrementAndGet()));
    lease.expireOnClose();
    return new LockRequest(lease, context).start(Duration.ofMillis(Math.max(0, timeoutMillis)));
  }
}
