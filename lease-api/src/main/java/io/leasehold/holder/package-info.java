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
 * <p>The Raft client has its own handles and state, but also uses {@code AcquireAndList}, {@code
 * Arguments}, {@code DenialObserver}, {@code NameFilter}, {@code TimedOwner} and {@code
 * WaitMeters}. Do not move these types: the fixtures with the recipes of earlier releases link to
 * this package.
 */
@NullMarked
package io.leasehold.holder;

import org.jspecify.annotations.NullMarked;
