package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An owner's local view of a lease.
 *
 * @param alive whether this owner considers the lease valid, which the node decides without I/O
 * @param fencingToken null unless alive
 * @param remainingMillis the time until the local deadline; 0 unless alive
 * @param holder null if the lease is free or the holder is unknown
 * @param message why the holder is unknown; otherwise omitted
 */
public record HandleView(
    String name,
    boolean alive,
    @Nullable Long fencingToken,
    long remainingMillis,
    @Nullable HolderView holder,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String message) {}
