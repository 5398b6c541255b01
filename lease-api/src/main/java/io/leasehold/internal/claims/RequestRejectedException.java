package io.leasehold.internal.claims;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@link Claim} when the store rejected a request for a reason that an operator has to
 * fix, such as missing permissions. The request had no effect. An acquire, even a waiting one,
 * fails immediately with a {@link io.leasehold.LeaseUnavailableException} that has this message and
 * cause.
 */
public final class RequestRejectedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * @param message the reason and the remedy
   * @param cause the exception of the store's client, if any
   */
  public RequestRejectedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
