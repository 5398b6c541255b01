package io.leasehold.raft.internal.member;

import io.leasehold.Internal;
import io.leasehold.raft.MemberConfig;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Lets the server administer its member on behalf of HTTP clients.
 *
 * @param replica the member's store, or a view of it for one caller
 * @hidden
 */
@Internal
public record MemberInternals(RaftLeases leases, LeaseStore replica) {

  public MemberInternals(RaftLeases leases) {
    this(leases, leases.store);
  }

  /** Returns the replica's part of a configuration. */
  public static StoreConfig storeConfig(MemberConfig config) {
    return config.store();
  }

  /** Runs a request on the local replica, which need not be among the members. */
  public <T> CompletionStage<T> administer(Function<LeaseStore, CompletionStage<T>> request) {
    return leases.onCallbacks(request.apply(replica));
  }

  /** Writes a backup to a new file, and completes with its last log index. */
  public CompletionStage<Long> backup(Path file) {
    return leases.onCallbacks(
        leases
            .catchUp("a read for a backup")
            .thenCompose(
                confirmed -> confirmed ? replica.backupConfirmed(file) : replica.backup(file)));
  }

  /** Returns the internals of the member's store. */
  public StoreInternals store() {
    return new StoreInternals(leases.storeNode());
  }

  /** Returns why only a restart helps; empty if the member runs, or was removed or closed. */
  public Optional<String> restartReason() {
    if (leases.store == null) { // a mock, whose stubbing a call from another thread would disturb
      return Optional.empty();
    }
    NodeHealth health = NodeHealth.of(leases.store.status());
    return health.needsRestart() && !leases.isClosed()
        ? health.status().failure()
        : Optional.empty();
  }

  /** Whether the member needs a restart, which can succeed now. Blocks on I/O after a failure. */
  public boolean restartCanHelp() {
    return restartReason().isPresent() && store().canRestart();
  }

  /** See {@link StoreInternals#isAccepted}. True for a mock. */
  public boolean isAccepted() {
    return leases.store == null || store().isAccepted();
  }

  /** Returns a view of the member whose administrative requests are logged for a caller. */
  public MemberInternals onBehalfOf(AuditLog caller) {
    return new MemberInternals(leases, store().onBehalfOf(caller));
  }
}
