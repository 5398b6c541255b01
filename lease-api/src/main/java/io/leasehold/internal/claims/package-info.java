/**
 * {@code StoreLeases} is the provider for an asynchronous {@code ClaimStore} with one record per
 * lease, such as etcd or Kubernetes. Its {@code LeaseClient} has a {@code LeaseState} per name and
 * owner, which runs each {@code AcquireOperation} and {@code ReleaseOperation} in order. {@code
 * Grant} renews a held lease and enforces its deadline. A {@code Claim} makes the store requests of
 * one attempt, and {@code BackgroundRelease} retries its release. The client's lock guards all
 * lease state; store requests and user callbacks run outside it.
 */
@NullMarked
package io.leasehold.internal.claims;

import org.jspecify.annotations.NullMarked;
