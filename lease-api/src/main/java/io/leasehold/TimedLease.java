package io.leasehold;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A lease that the store keeps until a fixed time, even if its holder closes, crashes or is
 * partitioned. It is never renewed automatically. Timed and ordinary leases of the same name
 * exclude each other.
 *
 * <p>A duration counts from the moment the store applies the request, so the lease does not expire
 * before that much time has passed since the call, as measured by the store's clock. No margin is
 * deducted for clock drift: if that clock runs 1% fast, the lease ends about 1% early. Durations
 * have the {@linkplain LeaseLimits limits of a TTL}. There is no fencing token and no loss
 * notification; use {@link Lease} for those.
 *
 * <p>Thread-safe; calls take effect in order. Stages fail with {@link LeaseUnavailableException} if
 * the request had no effect, and with {@link LeaseIndeterminateException} if it may have one.
 */
public interface TimedLease {

  /**
   * Makes one attempt to acquire the lease. A grant that arrives after a timeout is released.
   *
   * @return false if the lease is already held, even through this handle
   * @throws IllegalArgumentException if the duration is outside the limits
   */
  CompletionStage<Boolean> acquire(Duration duration);

  /**
   * Atomically moves the expiry, earlier or later, to the given time from now.
   *
   * @return false if this handle no longer holds the lease, or if the lease was revoked before this
   *     call; a revoked lease keeps its expiry
   * @throws IllegalArgumentException if the duration is outside the limits
   */
  CompletionStage<Boolean> expireAfter(Duration duration);

  /**
   * Releases the lease, if this handle holds it. After a timeout the request is retried in the
   * background until the provider closes.
   */
  CompletionStage<Void> release();
}
