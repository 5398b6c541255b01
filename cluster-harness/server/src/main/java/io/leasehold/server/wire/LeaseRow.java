package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.LeaseStatus;
import org.jspecify.annotations.Nullable;

/**
 * The store's view of a lease. The holder, token and times are null if the lease is free.
 *
 * @param remainingMillis the time until expiry unless renewed
 * @param waiters the number of queued waiters
 * @param revoked whether the lease is revoked but still held; omitted if false
 * @param value the holder's value; omitted if there is none
 */
public record LeaseRow(
    String name,
    @Nullable HolderView holder,
    @Nullable Long fencingToken,
    @Nullable Long ttlMillis,
    @Nullable Long remainingMillis,
    int waiters,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean revoked,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String value) {

  public LeaseRow {
    requireNonNull(name, "name");
  }

  /** The row of a free lease. */
  public static LeaseRow free(String name) {
    return new LeaseRow(name, null, null, null, null, 0, false, null);
  }

  /** The row of a held lease. */
  public static LeaseRow of(LeaseStatus status) {
    return new LeaseRow(
        status.name(),
        new HolderView(status.owner(), status.node()),
        status.fencingToken(),
        status.ttl().toMillis(),
        status.remaining().toMillis(),
        status.waiters(),
        status.revoked(),
        status.value().isEmpty() ? null : status.value());
  }
}
