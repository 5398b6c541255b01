package io.leasehold.shedlock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leasehold.Lease;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.TimedLease;
import io.leasehold.internal.text.DurationText;
import io.leasehold.internal.text.Quoted;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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

  /** An ordinary release waits for a whole TTL, which can be a day. The task's thread must not. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(25);

  private final LeaseProvider leases;
  private final LeaseSettings settings;
  private final Lease lease;
  private final Timer timeouts;

  RenewedLease(LeaseProvider leases, LeaseSettings settings, Timer timeouts) {
    this.timeouts = timeouts;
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
    CompletableFuture<Void> released = lease.release().toCompletableFuture().copy();
    Timer.Cancellable timeout =
        timeouts.schedule(RELEASE_TIMEOUT, () -> released.completeExceptionally(timedOut()));
    return released.whenComplete((_, _) -> timeout.cancel());
  }

  private LeaseIndeterminateException timedOut() {
    return new LeaseIndeterminateException(
        "lease %s: the store did not confirm the release within %s; it continues in the background"
            .formatted(Quoted.text(settings.name()), DurationText.of(RELEASE_TIMEOUT)));
  }
}
