package io.leasehold.raft.internal.hold;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The additional arguments of an acquire that can be repeated.
 *
 * @param requestId the caller's secret
 * @param admitSession called only if the request needs a new session; a failure of its stage fails
 *     the request
 */
public record RepeatableRequest(String requestId, Supplier<CompletionStage<?>> admitSession) {

  @Override
  public String toString() {
    return "RepeatableRequest";
  }
}
