package io.leasehold.server.http;

import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.config.ClientPortConfig;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.Overload;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The inputs of an HTTP port's admission.
 *
 * @param leases the most leases that a listing can return
 */
record PortLimits(Accounts accounts, LongSupplier leases) {

  /** Returns a member's limits, or the defaults for another provider. */
  static PortLimits of(LeaseProvider provider) {
    if (provider instanceof RaftLeases member) {
      Accounts accounts = RaftLeases.internalsOf(member).store().accounts();
      return new PortLimits(accounts, accounts::leasesInStore);
    }
    return new PortLimits(
        new Accounts(
            ClientPortConfig.CLOSED,
            () -> StoreState.INITIAL,
            new Overload(() -> Duration.ZERO, System::nanoTime)),
        () -> LeaseInspector.PAGE_SIZE_MAX);
  }
}
