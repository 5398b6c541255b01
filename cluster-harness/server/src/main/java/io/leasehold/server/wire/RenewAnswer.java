package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The response to a renewal.
 *
 * @param fencingToken omitted unless alive
 * @param validMillis counted from when the caller sent the request; omitted unless alive
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RenewAnswer(boolean alive, @Nullable Long fencingToken, @Nullable Long validMillis) {}
