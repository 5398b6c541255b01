package io.leasehold.store.protocol;

import org.jspecify.annotations.Nullable;

/** A request to the store failed. The message gives the cause and the remedy. */
public final class ProposeException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean certainlyNotApplied;

  /**
   * @param certainlyNotApplied whether the attempt was rejected before it could reach the log
   */
  public ProposeException(String message, boolean certainlyNotApplied, @Nullable Throwable cause) {
    super(message, cause);
    this.certainlyNotApplied = certainlyNotApplied;
  }

  /** Whether this attempt is known to have no effect, now or later. */
  public boolean certainlyNotApplied() {
    return certainlyNotApplied;
  }
}
