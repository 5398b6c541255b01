package io.leasehold;

import static java.util.Objects.requireNonNull;

/**
 * Notifies a former holder that it has lost a lease.
 *
 * @param lease the lease name
 * @param owner the owner that lost the lease
 * @param fencingToken the token of the lost grant
 * @param reason the cause of the loss
 * @param message a human-readable explanation
 */
public record LeaseLost(
    String lease, String owner, long fencingToken, Reason reason, String message) {

  public LeaseLost {
    requireNonNull(lease, "lease");
    requireNonNull(owner, "owner");
    requireNonNull(reason, "reason");
    requireNonNull(message, "message");
  }

  /** The cause of a loss. */
  public enum Reason {
    /** The store expired the lease because the session was not renewed within the TTL. */
    EXPIRED,
    /** The local deadline passed without a response from the store. */
    UNREACHABLE,
    /** Another holder acquired the lease after its expiry, or the same owner reclaimed it. */
    TAKEN_OVER,
    /** An operator revoked the lease. */
    REVOKED,
    /** The store no longer has this process's session. */
    SESSION_LOST,
    /** The provider closed without releasing the lease. */
    CLOSED
  }
}
