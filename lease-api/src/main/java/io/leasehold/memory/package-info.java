/**
 * In-memory leases: the reference implementation of the contract, for tests and single-process
 * applications. Start with {@link io.leasehold.memory.InMemoryLeases}, or with {@link
 * io.leasehold.memory.InMemoryCluster} to simulate several nodes.
 *
 * <p>Internally, {@code StoreRules} is the store's state machine. Each node has a {@code
 * LeaseClient} with a {@code RenewalSchedule}, and a {@code LeaseState} per name and owner that
 * runs an {@code AcquireOperation} to obtain a {@code Grant}. The lock of {@code SharedStore}
 * guards all of them; user callbacks run outside it.
 */
@NullMarked
package io.leasehold.memory;

import org.jspecify.annotations.NullMarked;
