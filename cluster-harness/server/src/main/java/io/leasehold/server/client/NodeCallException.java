package io.leasehold.server.client;

import io.leasehold.server.wire.ErrorView;
import org.jspecify.annotations.Nullable;

/** A request to a node failed or was rejected. The message is one line. */
public final class NodeCallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int status;
  private final transient @Nullable ErrorView error;

  private NodeCallException(
      String message, int status, @Nullable ErrorView error, @Nullable Throwable cause) {
    super(message, cause);
    this.status = status;
    this.error = error;
  }

  static NodeCallException rejected(int status, ErrorView error) {
    return new NodeCallException(error.message(), status, error, null);
  }

  static NodeCallException unreachable(String message, Throwable cause) {
    return new NodeCallException(message, 0, null, cause);
  }

  /** Returns the HTTP status, or 0 if there was no response. */
  public int status() {
    return status;
  }

  /** Returns the {@link ErrorView#error} code, or {@code unreachable} if there was no response. */
  public String error() {
    return error == null ? "unreachable" : error.error();
  }

  /** Returns whether the request certainly had no effect. */
  public boolean certainlyNoEffect() {
    return error != null
        && (error.error().equals("invalid") || error.error().equals("unavailable"));
  }
}
