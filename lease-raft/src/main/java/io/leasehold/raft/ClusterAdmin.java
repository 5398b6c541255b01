package io.leasehold.raft;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.raft.internal.admin.EndpointAdmin;
import io.leasehold.raft.internal.network.GrpcNetwork;
import io.leasehold.raft.internal.network.RemoteAdmin;
import io.leasehold.raft.internal.remote.Address;
import io.leasehold.store.BackupReport;
import io.leasehold.store.Member;
import io.leasehold.store.TableDigest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Administers a cluster, from a member or from a remote client. Thread-safe.
 *
 * <p>A remote client needs an identity in the members' {@code client-admins}; for {@link #status},
 * {@code client-monitors} is enough. The member that handles a change logs it with its caller.
 *
 * <p>A stage fails with {@link LeaseUnavailableException} if the request had no effect, which
 * includes a missing right; with {@link LeaseIndeterminateException} if it may still take effect;
 * and with {@link InvalidLeaseArgumentException} if an argument is invalid, such as an unknown id.
 */
public interface ClusterAdmin {

  /**
   * Returns an admin for a tool that needs no leases. It connects for each request, so there is
   * nothing to close. Applications use {@link RaftLeases#admin} or {@link RemoteLeases#admin}.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   * @throws IllegalStateException if the JVM denies the use of {@code sun.misc.Unsafe}
   */
  static ClusterAdmin connect(RemoteLeasesConfig config) {
    String name = config.name().orElse("");
    GrpcNetwork network =
        new GrpcNetwork("admin", config.cluster(), config.tls(), config.insecureNetwork());
    List<Address> seeds = config.remoteSettings(name).seeds();
    return new EndpointAdmin(
        new RemoteAdmin(network, config.cluster(), name, () -> seeds, config.requestTimeout()),
        null);
  }

  /**
   * Returns the status of every member. Needs no quorum: a member that does not respond within four
   * seconds is reported as unreachable.
   */
  CompletionStage<ClusterStatus> status();

  /**
   * Adds a new member, or replaces one that lost its data directory. The new node must be running,
   * with an empty data directory and the members in its configuration. It catches up and then
   * counts toward the quorum, unless it is {@linkplain MemberConfig#asListener a listener}.
   *
   * <p>Leases stay available throughout. Adding an existing member has no effect. Membership
   * changes run one at a time; this call waits up to ten seconds for an earlier one.
   *
   * @return completes once the member serves. It has two minutes to catch up. The request has no
   *     effect if the node is unreachable or has another id or cluster name. It is indeterminate
   *     after a leader failure, or if the added member does not serve within 30 seconds; check the
   *     members and retry
   */
  CompletionStage<Void> addMember(Member member);

  /**
   * Permanently removes a member, after transferring leadership if it is the leader. The removed
   * node stops serving within seconds and its leases expire, so close it before or soon after. To
   * rejoin, it must be added with an empty data directory. The request has no effect if the
   * remaining members would have no quorum, and is invalid for the last voting member.
   */
  CompletionStage<Void> removeMember(String id);

  /**
   * Transfers leadership, which may delay requests for a few seconds, and completes with whether
   * that member is now the leader.
   */
  CompletionStage<Boolean> transferLeadership(String to);

  /** Takes a snapshot on a member, and completes with its last log index. */
  CompletionStage<Long> snapshot(String member);

  /**
   * Computes a digest of a member's whole table at a log index, for comparing replicas. If the
   * member is already past the index, as with 0, the digest covers the current state and reports
   * that index.
   */
  CompletionStage<TableDigest> digestAt(String member, long index);

  /**
   * Saves a backup to a file on the caller's machine, for {@link RaftLeases#restore}. It has every
   * acknowledged change only if a majority responds in time, so check {@link
   * BackupReport#majorityConfirmed}.
   *
   * @param file must not exist; it appears only once it is complete and synced
   */
  default CompletionStage<BackupReport> backup(Path file) {
    return backup(file, (_, _) -> {});
  }

  /** Like {@link #backup(Path)}, and reports the progress of the transfer. */
  CompletionStage<BackupReport> backup(Path file, Progress progress);

  /** Receives the progress of a transfer, on any thread. */
  @FunctionalInterface
  interface Progress {

    /** Reports the bytes written so far, and the size of the whole file. */
    void update(long written, long total);
  }
}
