package io.leasehold.memory;

import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.Recipients;
import io.leasehold.internal.provider.Trust;

/**
 * The client's view of a grant. It is valid for {@link #validityNanos} from the last acknowledged
 * request, and permanently invalid once any thread has seen that deadline pass. Methods require the
 * store's lock unless marked thread-safe.
 */
final class Grant {

  private final long token;
  private final LeaseSettings settings;
  private final long validityNanos;
  private volatile boolean invalidated;
  private final Recipients recipients = new Recipients();

  Grant(long token, LeaseSettings settings) {
    this.token = token;
    this.settings = settings;
    this.validityNanos = Trust.nanosOf(settings);
  }

  long token() {
    return token;
  }

  /** Returns the settings of the acquire. */
  LeaseSettings settings() {
    return settings;
  }

  /** Returns how long the grant is valid after an acknowledged request was sent. */
  long validityNanos() {
    return validityNanos;
  }

  /**
   * Returns whether the grant is valid. The result never changes from false to true, even if an
   * acknowledgement extends the deadline concurrently. Thread-safe.
   */
  boolean isValid(RenewalSchedule renewal) {
    if (invalidated) {
      return false;
    }
    if (renewal.isPastDeadline(validityNanos)) {
      invalidated = true;
      return false;
    }
    return true;
  }

  /** Thread-safe. */
  Recipients recipients() {
    return recipients;
  }
}
