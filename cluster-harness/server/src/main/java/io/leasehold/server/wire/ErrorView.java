package io.leasehold.server.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The response to a rejected or failed request.
 *
 * @param error {@code invalid}: bad input; {@code unavailable}: the request had no effect; {@code
 *     indeterminate}: it may have had one; {@code internal}: a fault that the node has logged
 * @param field the invalid part of the request; omitted for other errors
 * @param message the cause and the remedy, in one line
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ErrorView(String error, @Nullable String field, String message) {}
