package io.leasehold.harness.check;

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

  Evidence evidence() {
    return grant == null ? Evidence.of("possible hold", acquire) : grant.evidence("earlier hold");
  }
}
