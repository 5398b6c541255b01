package io.leasehold.lock;

/**
 * Thrown on unlock if the lease had been lost. The end of the critical section was unprotected and
 * may have overlapped with another holder. The lock is unlocked regardless.
 */
public final class LockLostException extends IllegalMonitorStateException {

  private static final long serialVersionUID = 1L;

  private final long fencingToken;

  LockLostException(String lease, long fencingToken) {
    super(
        "lease %s was lost while it was locked with fencing token %s"
            .formatted(lease, fencingToken));
    this.fencingToken = fencingToken;
  }

  /** Returns the token of the grant that was lost. */
  public long fencingToken() {
    return fencingToken;
  }
}
