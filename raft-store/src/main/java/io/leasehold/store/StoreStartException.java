package io.leasehold.store;

import org.jspecify.annotations.Nullable;

/** A node failed to start. The message gives the cause and the remedy. */
public final class StoreStartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /**
   * @param message may quote a corrupt file, so control characters are replaced with {@code ?} to
   *     protect terminals
   */
  public StoreStartException(String message, @Nullable Throwable cause) {
    super(message.replaceAll("\\p{Cntrl}", "?"), cause);
  }
}
