package io.leasehold;

/**
 * An operation had no effect, because this client lacks the right to it. A retry fails too, until
 * the members' settings change. The client's other leases are not affected.
 *
 * <p>A listing is also denied if it is to continue after a name that matches its prefix but is not
 * permitted. A request that is retried through a member with other rules keeps its first result. If
 * the response to a denial was lost, the retry may throw a plain {@link LeaseUnavailableException}.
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
