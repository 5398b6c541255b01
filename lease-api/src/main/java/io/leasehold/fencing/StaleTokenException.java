package io.leasehold.fencing;

/**
 * A write was rejected without effect because the resource has seen a later holder's token. The
 * caller has lost the lease and should stop; retries fail until it acquires the lease again.
 */
public final class StaleTokenException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final long refused;
  private final long seen;

  public StaleTokenException(long refused, long seen) {
    super("fencing token " + refused + " is stale: " + seen + " has been seen");
    this.refused = refused;
    this.seen = seen;
  }

  /** Returns the rejected token. */
  public long refused() {
    return refused;
  }

  /** Returns the greatest token that the resource had seen. */
  public long seen() {
    return seen;
  }
}
