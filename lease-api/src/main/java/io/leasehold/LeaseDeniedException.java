package io.leasehold;

/**
 * An operation had no effect, because this client lacks the right to it. A retry fails too, until
 * the members' settings change. The client's other leases are not affected.
 *
 * @since release 4
 */
public final class LeaseDeniedException extends LeaseUnavailableException {

  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param message the client, the operation and the remedy
   */
  public LeaseDeniedException(String message) {
    super(message);
  }
}
