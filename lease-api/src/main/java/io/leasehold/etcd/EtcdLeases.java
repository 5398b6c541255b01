package io.leasehold.etcd;

import static java.util.Objects.requireNonNull;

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
 * <p>Use etcd 3.4.31, 3.5.13, 3.6 or later: with older versions, a stalled leader can give a lease
 * two holders. On first use, the provider queries each member at its advertised client URL and
 * warns about an older one. Restoring an etcd snapshot lowers the tokens unless the revision is
 * bumped; see docs/backends.md.
 *
 * <p>Differences from docs/contract.md:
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
    requireNonNull(client, "client");
    requireNonNull(prefix, "prefix");
    ExecutorTimer timer = new ExecutorTimer("lease-etcd");
    VersionCheck versionCheck = new VersionCheck(client, timer);
    return StoreLeases.inRealTime(
        new EtcdStore(client, prefix, timer, new CallWindow(timer), versionCheck),
        () -> {
          versionCheck.close();
          timer.close();
        });
  }
}
