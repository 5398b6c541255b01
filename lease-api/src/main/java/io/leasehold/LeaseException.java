package io.leasehold;

import org.jspecify.annotations.Nullable;

/**
 * A failed lease operation. After {@link LeaseUnavailableException} the operation had no effect and
 * is safe to retry. After {@link LeaseIndeterminateException} it may have taken effect.
 */
public abstract sealed class LeaseException extends RuntimeException
    permits LeaseUnavailableException, LeaseIndeterminateException {

  private static final long serialVersionUID = 1L;

  LeaseException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
