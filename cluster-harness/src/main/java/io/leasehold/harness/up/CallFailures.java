package io.leasehold.harness.up;

import io.leasehold.server.client.NodeCallException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Describes failed requests to nodes for the page. */
final class CallFailures {

  private CallFailures() {}

  static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  static boolean isUnreachable(@Nullable Throwable failure) {
    return cause(failure) instanceof NodeCallException call && call.status() == 0;
  }

  /** Whether the node has rejected the request's input. */
  static boolean isInvalid(@Nullable Throwable failure) {
    return cause(failure) instanceof NodeCallException call && call.error().equals("invalid");
  }

  /** Whether the request may have taken effect, or may still do so. */
  static boolean isIndeterminate(@Nullable Throwable failure) {
    return cause(failure) instanceof NodeCallException call && !call.certainlyNoEffect();
  }

  /** Omits the advice on addresses and TLS, which is meant for the command line. */
  static String message(@Nullable Throwable failure) {
    if (isUnreachable(failure)) {
      return "the node is down or not responding";
    }
    Throwable cause = cause(failure);
    String message = cause == null ? null : cause.getMessage();
    return message == null ? "the request failed for an unknown reason" : message;
  }
}
