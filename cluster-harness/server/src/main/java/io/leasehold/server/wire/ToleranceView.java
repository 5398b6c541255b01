package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Adds the cluster's failure tolerance to the fields of a status. Serialized, but never parsed.
 *
 * @param failureTolerance -1 without a quorum; omitted if unknown
 */
public record ToleranceView(
    @JsonUnwrapped Object status,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer failureTolerance) {

  /** Adds the tolerance if it is known. */
  public static ToleranceView of(Object status, OptionalInt tolerance) {
    return new ToleranceView(status, tolerance.isPresent() ? tolerance.getAsInt() : null);
  }
}
