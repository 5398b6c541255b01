package io.leasehold.server.http;

import org.jspecify.annotations.Nullable;

/** Thrown if the HTTP server cannot start. The message gives the cause and the remedy. */
public final class HttpStartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public HttpStartException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
