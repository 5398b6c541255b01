package io.leasehold.harness.check;

import io.leasehold.harness.check.history.HttpOwners;
import org.jspecify.annotations.Nullable;

/**
 * The widest interval in which one acquire may have held a lease in the store.
 *
 * @param position its place in the {@link LeaseStates}
 * @param grant null if the tenure is only possible, in a gap of the watches
 * @param from the earliest possible start
 * @param to the latest possible end; {@link Call#NEVER} if unknown
 */
record Tenure(int position, Call acquire, @Nullable Grant grant, long from, long to) {

  /** Whether the call is another holder's. Each HTTP acquire is a holder, whatever its owner. */
  boolean excludes(Call other) {
    return !acquire.handle().equals(other.handle()) || HttpOwners.includes(other.handle());
  }

  Evidence evidence() {
    return grant == null ? Evidence.of("possible hold", acquire) : grant.evidence("earlier hold");
  }
}
