package io.leasehold.harness.shards;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Signals that a shard request was rejected. The request may be retried. */
final class RequestRejectedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  RequestRejectedException(String message) {
    super(message);
  }

  /** Describes the failure of a request for the client. */
  static String reason(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof RequestRejectedException
        ? String.valueOf(cause.getMessage())
        : "no response; retry";
  }
}
