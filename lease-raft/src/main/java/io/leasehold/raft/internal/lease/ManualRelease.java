package io.leasehold.raft.internal.lease;

import io.leasehold.Lease;

/** For holders whose work cannot poll {@link Lease#checkAlive()}, such as an external process. */
public final class ManualRelease {

  private ManualRelease() {}

  /**
   * Stops the client from releasing a revoked or overdue grant in the background. The store keeps
   * the grant until it expires or the provider closes, so the caller must close the provider once
   * the work has stopped, and must not acquire the lease again.
   *
   * @param lease a handle from an embedded node or a remote client
   */
  public static void enable(Lease lease) {
    ((RaftLease) lease).state().keepLostGrants();
  }
}
