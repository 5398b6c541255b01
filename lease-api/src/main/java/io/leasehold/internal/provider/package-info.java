/**
 * Client-side building blocks for backends. The in-memory, etcd and Kubernetes backends share the
 * handle ({@code HoldHandle}), the registry ({@code HoldTable}) and the callback pool ({@code
 * CallbackThreads}).
 *
 * <p>Handles with one provider, name and owner share a grant, so the store cannot make two locks on
 * them exclude each other. {@code LockGate} does that within the process. Every backend's state
 * extends {@code Lockable}, which has the gate and finds it behind decorators; {@code NamedGates}
 * has the gates of all other leases. Through {@code GatedLease}, a lock enters the gate, acquires
 * the lease, and leaves after its release. If its grant is lost, the next lock evicts it instead of
 * waiting for an unlock. Before any further request, a lock pins its grant, which fails after an
 * eviction and prevents a new one. A late unlock therefore cannot release a successor's grant.
 *
 * <p>The Raft client has its own handles and state, but also uses {@code AcquireAndList}, {@code
 * Arguments}, {@code DenialObserver}, {@code Lockable}, {@code NameFilter}, {@code GrantFuture},
 * {@code TimedOwner} and {@code WaitMeters}.
 */
@NullMarked
package io.leasehold.internal.provider;

import org.jspecify.annotations.NullMarked;
