package io.leasehold.raft.internal.hold;

import io.leasehold.internal.text.DurationText;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.store.protocol.LeaseStore;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The components that all holds of a member share. */
record HoldContext(
    String cluster,
    LongSupplier restoredToken,
    LeaseStore store,
    ClientRuntime runtime,
    ClientSettings settings,
    HoldBatches batches,
    SessionWatchers watchers) {

  /** Whether a grant came from a backup. Its id can match if an earlier cluster name is reused. */
  boolean predatesRestore(long token) {
    return token <= restoredToken.getAsLong();
  }

  /** Describes a timeout, with its likely remedy. */
  String unanswered(String action, String lease, Duration timeout) {
    return "The request to %s lease '%s' got no response within %s: %s"
        .formatted(
            action,
            lease,
            DurationText.of(timeout),
            store
                .status()
                .waitsFor()
                .orElse("try another member, and check that a majority is running and reachable"));
  }

  /**
   * Returns a hold whose validity is the wait plus the TTL, less the margin. The margin also
   * applies to the wait, because the caller measures it with another clock.
   */
  Hold confirmed(HoldId id, long waitedNanos) {
    return new Hold(
        id.text(),
        id.token(),
        Duration.ofNanos(settings.validityNanos(id.ttl().plusNanos(waitedNanos))));
  }
}
