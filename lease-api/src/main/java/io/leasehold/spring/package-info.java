/**
 * Leases as Spring Integration locks, on any {@link io.leasehold.LeaseProvider}: {@link
 * io.leasehold.spring.LeaseLockRegistry} for version 7, {@link
 * io.leasehold.spring.BasicLeaseLockRegistry} for version 6. Requires spring-integration-core.
 *
 * <pre>{@code
 * LockRegistry<?> locks =
 *     new LeaseLockRegistry(leases, LeaseSettings.of("locks/", "pod-7", Duration.ofSeconds(10)));
 *
 * locks.executeLocked("invoices", () -> book());
 *
 * new LockRegistryLeaderInitiator(locks, candidate).start();
 * }</pre>
 *
 * <p>A lock that is held is renewed until it is unlocked or its process dies, so nobody has to
 * renew it, and the heartbeat of a leader is how soon it learns of a loss. It may be lost all the
 * same, when the store cannot be reached or somebody revokes it: ask {@link
 * io.leasehold.spring.FencedLock#checkAlive()} before what must not be done twice, and send {@link
 * io.leasehold.spring.FencedLock#fencingToken()} along with it.
 */
@NullMarked
package io.leasehold.spring;

import org.jspecify.annotations.NullMarked;
