package io.leasehold.server.wire;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseStatus;
import io.leasehold.SavedCheckpoint;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The store's view of a lease. The holder, token and times are null if the lease is free.
 *
 * @param remainingMillis the time until expiry unless renewed
 * @param waiters the number of queued waiters
 * @param revoked whether the lease is revoked but still held; omitted if false
 * @param value the holder's value; omitted if there is none
 * @param checkpoint omitted if there is none, or if it was not requested
 */
public record LeaseRow(
    String name,
    @Nullable HolderView holder,
    @Nullable Long fencingToken,
    @Nullable Long ttlMillis,
    @Nullable Long remainingMillis,
    int waiters,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean revoked,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String value,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CheckpointView checkpoint) {

  public LeaseRow {
    requireNonNull(name, "name");
  }

  /** The row of a free lease. */
  public static LeaseRow free(String name) {
    return new LeaseRow(name, null, null, null, null, 0, false, null, null);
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
        status.value().isEmpty() ? null : status.value(),
        null);
  }

  /** Reads the row of a held or free lease. */
  public static CompletionStage<LeaseRow> read(LeaseInspector inspector, String name) {
    return inspector.find(name).thenApply(found -> found.map(LeaseRow::of).orElse(free(name)));
  }

  /** Like {@link #read}, with a second read for the checkpoint. */
  public static CompletionStage<LeaseRow> readWithCheckpoint(
      LeaseInspector inspector, String name) {
    return read(inspector, name)
        .thenCombine(
            inspector.findCheckpoint(name), (row, found) -> found.map(row::with).orElse(row));
  }

  private LeaseRow with(SavedCheckpoint saved) {
    return new LeaseRow(
        name,
        holder,
        fencingToken,
        ttlMillis,
        remainingMillis,
        waiters,
        revoked,
        value,
        CheckpointView.of(saved));
  }
}
