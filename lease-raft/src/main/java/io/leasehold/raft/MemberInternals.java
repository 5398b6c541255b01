package io.leasehold.raft;

import io.leasehold.Internal;
import io.leasehold.store.StoreInternals;
import io.leasehold.store.admin.AuditLog;

/**
 * Lets the server administer its member on behalf of HTTP clients.
 *
 * @hidden
 */
@Internal
public record MemberInternals(RaftLeases leases) {

  /** Returns the internals of the member's store. */
  public StoreInternals store() {
    return new StoreInternals(leases.storeNode());
  }

  /** Returns a view of the member whose administrative requests are logged for a caller. */
  public RaftLeases onBehalfOf(AuditLog caller) {
    return leases.through(store().onBehalfOf(caller));
  }
}
