package io.leasehold.kubernetes;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.leasehold.LeaseProvider;
import io.leasehold.internal.claims.StoreLeases;
import io.leasehold.internal.concurrent.Pools;
import io.leasehold.internal.concurrent.ThreadContext;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;

/**
 * Stores leases as Kubernetes {@code coordination.k8s.io/v1} objects, for applications that run on
 * Kubernetes or are migrating from its leases. Requires the optional dependency {@code
 * io.fabric8:kubernetes-client}, and the verbs {@code get}, {@code create} and {@code update} on
 * {@code leases}. Thread-safe.
 *
 * <pre>{@code
 * try (KubernetesClient client = new KubernetesClientBuilder().build();
 *     LeaseProvider leases = KubernetesLeases.on(client, "default")) {
 *   Lease lease = leases.lease(LeaseSettings.of("printer", "pod-7", Duration.ofSeconds(15)));
 *   …
 * }
 * }</pre>
 *
 * <p>Each lease is one object in the format of client-go's leader election. The object has the
 * lease's name if Kubernetes allows it, and otherwise a hash, with the name in the annotation
 * {@code leasehold.io/name}. It remains after a release. Every write is conditional on the resource
 * version.
 *
 * <p>A process considers a lease expired once it has seen the object unchanged for the TTL on its
 * own monotonic clock. It does so immediately if the API server's clock shows no change for the TTL
 * plus 30 s, and its own wall clock agrees. That assumes that the two clocks are not both more than
 * 30 s wrong, so one wrong clock cannot end a live holder's lease. The server's clock shows in the
 * object's {@code managedFields} and in a dry-run update; two API servers that differ count as a
 * wrong clock. The client compares its own with both {@code managedFields} and {@code renewTime}. A
 * provider ignores forward steps of its own clock after its start, so a step of all clocks together
 * misleads only one that starts before the holder's next renewal. Such a step, or a suspend, delays
 * that provider's immediate takeover by its length.
 *
 * <p>During a migration, fabric8's {@code LeaderElector} can compete for the same object, if the
 * clocks are synchronized and its {@code leaseDuration} is at least the TTL.
 *
 * <p>Failures are handled as in {@link io.leasehold.etcd.EtcdLeases}. Acquires and releases rely on
 * the client's own timeout and retries.
 *
 * <p>The local deadline is four fifths of the TTL after the last acknowledged renewal was sent,
 * measured with {@link System#nanoTime()}. Requests block threads named {@code lease-kubernetes}.
 * An unacknowledged renewal is retried every tenth of the TTL without waiting for the client's
 * request timeout.
 *
 * <p>Differences from docs/internals/contract.md:
 *
 * <ul>
 *   <li>The fencing token is the object's {@code leaseTransitions}, which increases per lease, not
 *       store-wide (R6). Do not delete the object: that resets the token.
 *   <li>The stored TTL is rounded up to whole seconds; the local deadline uses the requested TTL. A
 *       waiter polls every fifth of the TTL, at least every 5 s. A new process that only calls
 *       {@code acquire()} gets a dead holder's lease 30 s after its expiry.
 *   <li>Waiters are not served in order (R36) and have no queue entry to observe or lose (R61).
 *       They detect a release at their next poll (R35).
 *   <li>Each lease is renewed, and released on close, with its own request.
 *   <li>Reclaim (R71 to R74) is not supported; settings that enable it are rejected.
 *   <li>There is no inspector (R75 to R86). {@code kubectl get leases} lists the holders. Clearing
 *       an object's holder frees the lease immediately, which is unsafe: the holder gets {@link
 *       io.leasehold.LeaseLost.Reason#REVOKED} only at its next renewal.
 * </ul>
 */
public final class KubernetesLeases {

  private KubernetesLeases() {}

  /**
   * Returns a provider that keeps its objects in the given namespace.
   *
   * @param client owned by the caller; close it after the provider
   * @param namespace processes exclude each other only if they use the same namespace
   */
  public static LeaseProvider on(KubernetesClient client, String namespace) {
    requireNonNull(client, "client");
    requireNonNull(namespace, "namespace");
    ExecutorService executor =
        Pools.cached(Duration.ofMinutes(1), ThreadContext.capture().daemons("lease-kubernetes"));
    KubernetesStore store =
        new KubernetesStore(
            client,
            namespace,
            new Observations(System::nanoTime),
            Abandonment.startingNow(InstantSource.system(), System::nanoTime),
            new AbandonedLeaseLog(System::nanoTime, InstantSource.system()),
            executor);
    return StoreLeases.inRealTime(store, executor::shutdownNow);
  }
}
