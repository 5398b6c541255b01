package io.leasehold.harness.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The answer to an acquire.
 *
 * @param acquired whether the caller holds the lease now
 * @param fencingToken the hold's token; left out when not acquired
 * @param holder who has it instead; left out when acquired, or when it was free again by the time
 *     the node looked
 * @param ttlMillis the TTL in force, which a repeated acquire does not change; left out when not
 *     acquired, or when the store did not report it in time
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AcquireAnswer(
    boolean acquired,
    @Nullable Long fencingToken,
    @Nullable HolderView holder,
    @Nullable Long ttlMillis) {

  /** A response without a TTL. */
  public AcquireAnswer(boolean acquired, @Nullable Long fencingToken, @Nullable HolderView holder) {
    this(acquired, fencingToken, holder, null);
  }
}
