package io.leasehold.etcd;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcd.jetcd.Client;
import io.leasehold.LeaseProvider;
import io.leasehold.internal.claims.StoreLeases;
import io.leasehold.time.ExecutorTimer;

/**
 * Stores leases in etcd, for applications that already run it or are migrating from it. Requires
 * the optional dependency {@code io.etcd:jetcd-core}. Thread-safe.
 *
 * <pre>{@code
 * try (Client client = Client.builder().endpoints("http://127.0.0.1:2379").build();
 *     LeaseProvider leases = EtcdLeases.on(client)) {
 *   Lease lease = leases.lease(LeaseSettings.of("printer", "pod-7", Duration.ofSeconds(10)));
 *   …
 * }
 * }</pre>
 *
 * <p>Each grant is one key, such as {@code leasehold/printer}, with the owner as its value. The key
 * is created only if absent and is attached to its own etcd lease. The fencing token is the key's
 * create revision, so tokens increase store-wide and are lower than those of {@code RaftLeases}.
 * The local deadline is four fifths of the TTL after the last acknowledged renewal was sent,
 * measured with {@link System#nanoTime()}.
 *
 * <p>Requires etcd 3.4.31, 3.5.13, 3.6 or later: with older versions, a stalled leader can give a
 * lease two holders. On first use, the provider queries each member at its advertised client URL,
 * and acquires wait up to a second for the responses. A response counts for the member that sent
 * it, and one from another cluster is ignored. While a member is known to be older, acquires fail
 * with a {@code LeaseUnavailableException}, and repeat the query at most every 30 s. A member whose
 * version cannot be read within 30 s passes. Restoring an etcd snapshot lowers the tokens unless
 * the revision is bumped; see docs/integrations.md.
 *
 * <p>An unanswered request is sent up to four times, so leases survive a silent follower. After 512
 * requests without any response, the provider holds further ones back, because jetcd keeps every
 * request until it has a connection. It drops a request that has waited for its lease's TTL, or for
 * 30 s. If a call of jetcd blocks, holders are still notified at their deadlines. Up to 250,000
 * requests and 250,000 watch calls are then queued, and further ones are dropped.
 *
 * <p>This backend and that for Kubernetes handle failures as follows:
 *
 * <ul>
 *   <li>With bad credentials, a missing permission or an unknown namespace, an acquire fails
 *       immediately with a {@code LeaseUnavailableException} that gives the server's reason.
 *   <li>After another error before any write, {@code acquire()} fails with that exception, and
 *       {@code acquire(maxWait)} retries.
 *   <li>A write with an unknown outcome, or without a response within 80% of the TTL (at most 30
 *       s), fails with {@code LeaseIndeterminateException}. A possible grant is released in the
 *       background.
 *   <li>A renewal is retried every tenth of the TTL. At the deadline, the lease is lost as {@code
 *       UNREACHABLE}.
 *   <li>A release is retried for one TTL, and then fails. A lock's {@code unlock()} waits as long,
 *       and logs a warning.
 *   <li>If {@code close()} cannot release a lease that is marked with {@code releaseOnClose()}, the
 *       lease is lost as {@code CLOSED} after 3 s, or at its deadline if that is earlier.
 * </ul>
 *
 * <p>Differences from docs/internals/contract.md:
 *
 * <ul>
 *   <li>etcd's TTLs are whole seconds with a minimum (2 s by default), so a lease can expire later
 *       than requested. The local deadline uses the requested TTL.
 *   <li>Waiters are not served in order (R36) and have no queue entry to observe or lose (R61).
 *       Each watches the key and retries when it is deleted.
 *   <li>Each lease is renewed, and released on close, with its own request. It needs a separate
 *       etcd lease to have its own TTL and to be released independently.
 *   <li>Reclaim (R71 to R74) is not supported; settings that enable it are rejected.
 *   <li>There is no inspector (R75 to R86). {@code etcdctl get --prefix leasehold/} lists the
 *       holders. {@code etcdctl del leasehold/printer} frees a lease immediately, which is unsafe:
 *       the holder gets {@link io.leasehold.LeaseLost.Reason#REVOKED} only at its next renewal.
 *       Revoking the etcd lease does the same, and is reported as {@code EXPIRED}.
 * </ul>
 */
public final class EtcdLeases {

  private static final String PREFIX = "leasehold/";

  private EtcdLeases() {}

  /**
   * Returns a provider with the key prefix {@code leasehold/}.
   *
   * @param client owned by the caller; close it after the provider
   */
  public static LeaseProvider on(Client client) {
    return on(client, PREFIX);
  }

  /**
   * Returns a provider with the given key prefix.
   *
   * @param client owned by the caller; close it after the provider
   * @param prefix processes exclude each other only if they use the same prefix
   */
  public static LeaseProvider on(Client client, String prefix) {
    return create(client, prefix, true);
  }

  /** Like {@link #on(Client)}, but accepts versions of etcd that can give a lease two holders. */
  public static LeaseProvider onAnyVersion(Client client) {
    return onAnyVersion(client, PREFIX);
  }

  /**
   * Like {@link #on(Client, String)}, but accepts versions of etcd that can give a lease two
   * holders.
   */
  public static LeaseProvider onAnyVersion(Client client, String prefix) {
    return create(client, prefix, false);
  }

  private static LeaseProvider create(Client client, String prefix, boolean checksVersion) {
    requireNonNull(client, "client");
    requireNonNull(prefix, "prefix");
    ExecutorTimer timer = new ExecutorTimer("lease-etcd");
    VersionCheck versionCheck = new VersionCheck(client, timer);
    return StoreLeases.inRealTime(
        new EtcdStore(
            client,
            prefix,
            timer,
            new CallWindow(timer),
            checksVersion ? versionCheck::admit : _ -> completedFuture(null)),
        () -> {
          versionCheck.close();
          timer.close();
        });
  }
}
