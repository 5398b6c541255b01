package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The response to a revocation.
 *
 * @param revoked whether the hold existed
 * @param fencingToken the token of the targeted hold; omitted if the lease was free
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RevokeAnswer(boolean revoked, @Nullable Long fencingToken) {}
