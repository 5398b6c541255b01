/**
 * Client-side building blocks for backends; not for applications. The in-memory, etcd and
 * Kubernetes backends share the handle ({@code HoldHandle}), the registry ({@code HoldTable}) and
 * the callback pool ({@code CallbackThreads}).
 *
 * <p>{@code StoreLeases} is the provider for an asynchronous {@code ClaimStore} with one record per
 * lease, such as etcd or Kubernetes. Its {@code LeaseClient} has a {@code LeaseState} per name and
 * owner, which runs each {@code AcquireOperation} and {@code ReleaseOperation} in order. {@code
 * Grant} renews a held lease and enforces its deadline. A {@code Claim} makes the store requests of
 * one attempt, and {@code BackgroundRelease} retries its release. The client's lock guards all
 * lease state; store requests and user callbacks run outside it.
 *
 * <p>Handles with one provider, name and owner share a grant, so the store cannot make two locks on
 * them exclude each other. {@code LockGate} does that within the process. Every backend's state
 * extends {@code Lockable}, which has the gate and finds it behind decorators. A lock enters the
 * gate, acquires the lease, and leaves after its release. If its grant is lost, the next lock
 * evicts it instead of waiting for an unlock. Before any further request, a lock pins its grant,
 * which fails after an eviction and prevents a new one. A late unlock therefore cannot release a
 * successor's grant.
 *
 * <p>The Raft client has its own handles and state, but also uses {@code AcquireAndList}, {@code
 * Arguments}, {@code DenialObserver}, {@code Lockable}, {@code NameFilter}, {@code TimedOwner} and
 * {@code WaitMeters}.
 */
@NullMarked
package io.leasehold.internal.provider;

import org.jspecify.annotations.NullMarked;
