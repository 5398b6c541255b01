package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The response to an acquire.
 *
 * @param fencingToken omitted unless acquired
 * @param holder the other holder; omitted if acquired, or if the lease was free again when the node
 *     read it
 * @param ttlMillis the TTL in force, which a repeated acquire does not change; omitted unless
 *     acquired, or if the store did not report it in time
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AcquireAnswer(
    boolean acquired,
    @Nullable Long fencingToken,
    @Nullable HolderView holder,
    @Nullable Long ttlMillis) {}
