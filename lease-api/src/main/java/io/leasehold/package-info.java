/**
 * Named, exclusive leases with a time to live (TTL). A {@link io.leasehold.LeaseProvider} maintains
 * one process's session with the store and creates {@link io.leasehold.Lease} handles.
 *
 * <pre>{@code
 * Lease lease = leases.lease(LeaseSettings.of("printer", "pod-7", Duration.ofSeconds(10)));
 * Subscription losses = lease.onLost(lost -> worker.stop());
 * if (lease.acquire(Duration.ofMinutes(1)).toCompletableFuture().join()) {
 *   long token = lease.fencingToken().orElseThrow();
 *   while (lease.checkAlive() && worker.hasNext()) {
 *     worker.doNext(token);
 *   }
 *   lease.release();
 * }
 * }</pre>
 *
 * <p>{@code docs/internals/contract.md} specifies the behaviour of a backend, and {@code
 * io.leasehold.contract.LeaseContract} in this module's test jar checks it. Methods neither accept
 * nor return null unless documented.
 */
@NullMarked
package io.leasehold;

import org.jspecify.annotations.NullMarked;
