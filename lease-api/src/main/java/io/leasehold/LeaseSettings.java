package io.leasehold;

import io.leasehold.internal.text.DurationFormat;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * The settings of a lease handle.
 *
 * @param name the lease name; at most {@value LeaseLimits#NAME_BYTES_MAX} bytes of UTF-8, never
 *     truncated or normalised
 * @param owner identifies the holder, for example by pod name; at most {@value
 *     LeaseLimits#OWNER_BYTES_MAX} bytes of UTF-8. Components of one process need different owners
 *     to exclude each other, because handles with the same name and owner share one grant
 * @param ttl the time from the last renewal to expiry; 100 ms to 24 h. Choose several times the
 *     election timeout, and more than the longest pause that the lease should survive
 * @param renewalInterval the maximum time between renewals; 10 ms to half the TTL. A process renews
 *     all its leases together, at the shortest of their intervals
 * @param acquireRetries the total number of attempts per {@link Lease#acquire()}, at least 1;
 *     ignored by an acquire that waits in the queue
 * @param acquireRetryDelay the delay between two attempts; up to 24 h
 * @param reclaim whether the same owner in a newer process takes over immediately. Use it only for
 *     owners that are unique among live processes, such as StatefulSet pods. An older process that
 *     is only paused considers its grant valid until it learns of the takeover or reaches its
 *     deadline; until then, only the fencing token excludes it
 * @param value the text that observers receive with the grant, or empty; see {@link #withValue}
 */
public record LeaseSettings(
    String name,
    String owner,
    Duration ttl,
    Duration renewalInterval,
    int acquireRetries,
    Duration acquireRetryDelay,
    boolean reclaim,
    String value) {

  private static final int DEFAULT_ACQUIRE_RETRIES = 3;
  private static final Duration DEFAULT_ACQUIRE_RETRY_DELAY = Duration.ofMillis(100);

  /**
   * Validates the settings.
   *
   * @throws InvalidLeaseArgumentException if a value is outside its limits
   */
  public LeaseSettings {
    refuse("name", LeaseLimits.faultInName(name));
    refuse("owner", LeaseLimits.faultInOwner(owner));
    refuse("ttl", LeaseLimits.faultInTtl(ttl));
    refuse("renewalInterval", faultInRenewalInterval(renewalInterval, ttl));
    refuse(
        "acquireRetries",
        acquireRetries < 1
            ? Optional.of("must be at least 1: " + acquireRetries)
            : Optional.empty());
    refuse("acquireRetryDelay", faultInDelay(acquireRetryDelay));
    value = Objects.requireNonNullElse(value, ""); // data binders pass null for a missing property
    refuse("value", LeaseLimits.faultInValue(value));
  }

  /**
   * Returns default settings: renewal every third of the TTL, 3 attempts 100 ms apart, no reclaim.
   */
  public static LeaseSettings of(String name, String owner, Duration ttl) {
    refuse("ttl", LeaseLimits.faultInTtl(ttl));
    return new LeaseSettings(
        name,
        owner,
        ttl,
        ttl.dividedBy(3),
        DEFAULT_ACQUIRE_RETRIES,
        DEFAULT_ACQUIRE_RETRY_DELAY,
        false,
        "");
  }

  /** Returns a copy with the given lease name. */
  public LeaseSettings withName(String newName) {
    return new LeaseSettings(
        newName, owner, ttl, renewalInterval, acquireRetries, acquireRetryDelay, reclaim, value);
  }

  /** Returns a copy with the given owner. */
  public LeaseSettings withOwner(String newOwner) {
    return new LeaseSettings(
        name, newOwner, ttl, renewalInterval, acquireRetries, acquireRetryDelay, reclaim, value);
  }

  /** Returns a copy with the given TTL, and a renewal interval of one third of it. */
  public LeaseSettings withTtl(Duration newTtl) {
    refuse("ttl", LeaseLimits.faultInTtl(newTtl));
    return new LeaseSettings(
        name,
        owner,
        newTtl,
        newTtl.dividedBy(3),
        acquireRetries,
        acquireRetryDelay,
        reclaim,
        value);
  }

  /** Returns a copy with the given renewal interval. */
  public LeaseSettings withRenewalInterval(Duration newInterval) {
    return new LeaseSettings(
        name, owner, ttl, newInterval, acquireRetries, acquireRetryDelay, reclaim, value);
  }

  /** Returns a copy with the given total number of attempts. */
  public LeaseSettings withAcquireRetries(int newRetries) {
    return new LeaseSettings(
        name, owner, ttl, renewalInterval, newRetries, acquireRetryDelay, reclaim, value);
  }

  /** Returns a copy with the given delay between attempts. */
  public LeaseSettings withAcquireRetryDelay(Duration newDelay) {
    return new LeaseSettings(
        name, owner, ttl, renewalInterval, acquireRetries, newDelay, reclaim, value);
  }

  /** Returns a copy with reclaim enabled or disabled. */
  public LeaseSettings withReclaim(boolean newReclaim) {
    return new LeaseSettings(
        name, owner, ttl, renewalInterval, acquireRetries, acquireRetryDelay, newReclaim, value);
  }

  /**
   * Returns a copy with a value, such as the holder's address. The value is stored atomically with
   * each grant and is fixed until that grant ends. Observers receive it in {@link LeaseStatus} and
   * {@link LeaseEvent}. The etcd and Kubernetes backends reject values.
   *
   * @param newValue any text of at most {@value LeaseLimits#VALUE_BYTES_MAX} bytes of UTF-8; empty
   *     for no value
   */
  public LeaseSettings withValue(String newValue) {
    refuse("value", LeaseLimits.faultInValue(newValue));
    return new LeaseSettings(
        name, owner, ttl, renewalInterval, acquireRetries, acquireRetryDelay, reclaim, newValue);
  }

  private static void refuse(String field, Optional<String> fault) {
    fault.ifPresent(message -> {
      throw new InvalidLeaseArgumentException(field, message);
    });
  }

  private static Optional<String> faultInRenewalInterval(Duration interval, Duration ttl) {
    if (interval == null) {
      return Optional.of("must not be null");
    }
    if (interval.compareTo(LeaseLimits.RENEWAL_INTERVAL_MIN) < 0
        || interval.compareTo(ttl.dividedBy(2)) > 0) {
      return Optional.of(
          "must be at least %s and at most half the ttl of %s: %s"
              .formatted(
                  DurationFormat.exact(LeaseLimits.RENEWAL_INTERVAL_MIN),
                  DurationFormat.exact(ttl),
                  DurationFormat.exact(interval)));
    }
    return Optional.empty();
  }

  private static Optional<String> faultInDelay(Duration delay) {
    if (delay == null) {
      return Optional.of("must not be null");
    }
    if (delay.isNegative() || delay.compareTo(LeaseLimits.ACQUIRE_RETRY_DELAY_MAX) > 0) {
      return Optional.of(
          "must be between 0 and %s: %s"
              .formatted(
                  DurationFormat.exact(LeaseLimits.ACQUIRE_RETRY_DELAY_MAX),
                  DurationFormat.exact(delay)));
    }
    return Optional.empty();
  }
}
