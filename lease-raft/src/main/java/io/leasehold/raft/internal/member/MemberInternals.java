package io.leasehold.raft.internal.member;

import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Lets the server administer its member on behalf of HTTP clients.
 *
 * @param node the member's store; null for a mock
 * @param replica that store, or a view of it for one caller
 * @param holds the member's caller-renewed leases
 * @param catchUp takes a purpose, and completes with whether the replica has caught up with a
 *     majority
 */
public record MemberInternals(
    LeaseStore node,
    LeaseStore replica,
    Optional<Holds> holds,
    Function<String, CompletionStage<Boolean>> catchUp,
    Relay relay,
    BooleanSupplier closed) {

  /** Completes a stage on the provider's callback threads, with the API's exceptions. */
  public interface Relay {
    <T> CompletionStage<T> onCallbacks(CompletionStage<T> source);
  }

  /** Runs a request on the local replica, which need not be among the members. */
  public <T> CompletionStage<T> administer(Function<LeaseStore, CompletionStage<T>> request) {
    return relay.onCallbacks(request.apply(replica));
  }

  /** Writes a backup to a new file, and completes with its last log index. */
  public CompletionStage<Long> backup(Path file) {
    return relay.onCallbacks(
        catchUp
            .apply("a read for a backup")
            .thenCompose(
                confirmed -> confirmed ? replica.backupConfirmed(file) : replica.backup(file)));
  }

  /** Returns the internals of the member's store. */
  public StoreInternals store() {
    return new StoreInternals((StoreNode) node);
  }

  /** Returns why only a restart helps; empty if the member runs, or was removed or closed. */
  public Optional<String> restartReason() {
    if (node == null) {
      return Optional.empty();
    }
    NodeHealth health = NodeHealth.of(node.status());
    return health.needsRestart() && !closed.getAsBoolean()
        ? health.status().failure()
        : Optional.empty();
  }

  /** Whether the member needs a restart, which can succeed now. Blocks on I/O after a failure. */
  public boolean restartCanHelp() {
    return restartReason().isPresent() && store().canRestart();
  }

  /** See {@link StoreInternals#isAccepted}. True for a mock. */
  public boolean isAccepted() {
    return node == null || store().isAccepted();
  }

  /** Returns a view of the member whose administrative requests are logged for a caller. */
  public MemberInternals onBehalfOf(AuditLog caller) {
    return new MemberInternals(node, store().onBehalfOf(caller), holds, catchUp, relay, closed);
  }
}
