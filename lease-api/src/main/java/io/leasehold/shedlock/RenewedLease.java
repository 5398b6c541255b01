package io.leasehold.shedlock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Approximates a timed lease on a store that has none. An ordinary lease is renewed until {@link
 * LockSchedule} releases it; after a close or crash it expires one TTL after its last renewal.
 *
 * <p>The TTL is set when the lock is taken, and extensions do not change it. If the application
 * sets a TTL below {@code lockAtMostFor}, the lock can expire during the task, but not before
 * {@code lockAtLeastFor}.
 */
final class RenewedLease implements TimedLease {

  /**
   * The minimum TTL, unless the configured TTL is shorter. Keeps a very short lock from being lost
   * between renewals.
   */
  private static final Duration TTL_FLOOR = Duration.ofSeconds(10);

  private final LeaseProvider leases;
  private final LeaseSettings settings;
  private final Lease lease;

  RenewedLease(LeaseProvider leases, LeaseSettings settings) {
    this.leases = leases;
    this.settings =
        settings.ttl().compareTo(TTL_FLOOR) > 0 ? settings.withTtl(TTL_FLOOR) : settings;
    this.lease = leases.lease(this.settings);
    lease.expireOnClose();
  }

  @Override
  public CompletionStage<Boolean> acquire(Duration duration) {
    // A longer TTL needs a second handle. It has the same name and owner, so both share the grant.
    return duration.compareTo(settings.ttl()) > 0
        ? leases.lease(settings.withTtl(duration)).acquire()
        : lease.acquire();
  }

  @Override
  public CompletionStage<Boolean> expireAfter(Duration duration) {
    return completedFuture(lease.checkAlive());
  }

  @Override
  public CompletionStage<Void> release() {
    return lease.release();
  }
}
