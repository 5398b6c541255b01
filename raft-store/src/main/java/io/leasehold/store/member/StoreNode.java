package io.leasehold.store.member;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.LogQueue;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.BackupContents;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.RecoveryReport;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.member.health.PlatformCheck;
import io.leasehold.store.member.health.StartChecks;
import io.leasehold.store.member.port.admin.Administration;
import io.leasehold.store.member.replica.Replica;
import io.leasehold.store.member.storage.StartFailures;
import io.leasehold.store.member.storage.StoreLocation;
import io.leasehold.store.member.storage.backup.BackupFile;
import io.leasehold.store.member.storage.backup.HolderWait;
import io.leasehold.store.member.storage.backup.Recovery;
import io.leasehold.store.protocol.AdminEndpoint;
import io.leasehold.store.protocol.AuditLog;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.LeaseStore.Reading;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import io.leasehold.store.protocol.StoreFigures;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One replica of the store, embedded in this process; the entry point of this module. Thread-safe.
 *
 * <pre>{@code
 * try (StoreNode node = StoreNode.start(StoreConfig.of("orders", "n1", members, folder))) {
 *   node.propose(batch, 0).thenAccept(reply -> …);
 * }
 * }</pre>
 */
public final class StoreNode implements LeaseStore, AutoCloseable {

  private final Replica replica;
  private final Subscription log;
  private final AuditLog audit;
  private final Administration.Session admin;

  private StoreNode(Replica replica, Subscription log, AuditLog audit) {
    this.replica = replica;
    this.log = log;
    this.audit = audit;
    this.admin = replica.administration().as(audit);
  }

  /**
   * Starts this node's replica, without waiting for a leader. A new cluster bootstraps once all
   * configured members are running at the same time, and beyond loopback only with a bootstrap
   * date; afterwards a majority is enough. {@link #status} reports why a node is waiting.
   *
   * @throws StoreStartException if the node cannot start; the message gives the cause and remedy
   */
  public static StoreNode start(StoreConfig config) {
    Optional<String> unsupported = PlatformCheck.of(config);
    if (unsupported.isPresent()) {
      throw new StoreStartException(unsupported.get(), null);
    }
    Subscription log = LogQueue.SHARED.open();
    try {
      Replica replica = Replica.start(prepare(config), System::nanoTime, Clock.systemUTC());
      return new StoreNode(replica, log, AuditLog.ofProcess(replica.node()));
    } catch (RuntimeException | Error e) {
      log.close();
      throw e;
    }
  }

  /**
   * Runs the {@code StartChecks}, and returns the configuration with the data directory that {@link
   * StoreLocation#find} selects.
   */
  private static StoreConfig prepare(StoreConfig config) {
    StartChecks.run(config);
    try {
      return config.withFolder(StoreLocation.find(config.folder(), config.cluster()));
    } catch (RuntimeException | LinkageError e) {
      throw StartFailures.explain(config, e);
    }
  }

  @Override
  public int connectedClients() {
    return replica.connectedClients();
  }

  @Override
  public Optional<Duration> timeToCertificateExpiry() {
    return replica.timeToCertificateExpiry();
  }

  @Override
  public boolean hasCertificateWarning() {
    return replica.hasCertificateWarning();
  }

  @Override
  public int failureTolerance() {
    return replica.failureTolerance();
  }

  @Override
  public long clientRejections() {
    return replica.clientRejections();
  }

  @Override
  public long leaderReplacements() {
    return replica.leaderReplacements();
  }

  @Override
  public String node() {
    return replica.node();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    audit.commands(batch);
    return replica.propose(batch, attempt);
  }

  @Override
  public CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay) {
    audit.commands(batch);
    return replica.proposeCombined(batch, attempt, maxDelay);
  }

  @Override
  public Subscription watch(Watcher watcher) {
    return replica.watch(watcher);
  }

  @Override
  public Subscription watch(NameFilter leases, Watcher watcher) {
    return replica.watch(leases, watcher);
  }

  @Override
  public CompletionStage<Reading> readAt(long index) {
    return replica.readAt(index);
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return replica.confirmRead();
  }

  @Override
  public StoreStatus status() {
    return replica.status();
  }

  @Override
  public long appliedIndex() {
    return replica.appliedIndex();
  }

  @Override
  public long refused(PeerRefusal kind) {
    return replica.refused(kind);
  }

  @Override
  public StoreFigures figures() {
    return replica.figures();
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return admin.transferLeadership(to);
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return admin.addMember(member);
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return admin.removeMember(id);
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return admin.snapshot();
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return replica.digestAt(index);
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return admin.backup(file, false);
  }

  @Override
  public CompletionStage<Long> backupConfirmed(Path file) {
    return admin.backup(file, true);
  }

  /**
   * Returns the endpoint behind {@code RaftLeases.admin()}.
   *
   * @hidden
   */
  public AdminEndpoint adminEndpoint() {
    return admin;
  }

  public Replica replica() {
    return replica;
  }

  AuditLog auditLog() {
    return audit;
  }

  StoreNode onBehalfOf(AuditLog caller) {
    return new StoreNode(replica, log, caller);
  }

  @Override
  public void abort(Throwable cause) {
    replica.abort(cause);
  }

  /** Restores with the default wait. */
  public static BackupContents restore(Path backup, StoreConfig config) {
    return restore(backup, config, Optional.empty()).contents();
  }

  /**
   * Implements {@code RaftLeases.restore}, which lists the guarantees.
   *
   * @param wait the wait for old holders; empty for the longest TTL in the data
   */
  public static BackupFile.Restored restore(
      Path backup, StoreConfig config, Optional<Duration> wait) {
    wait.ifPresent(HolderWait::requireValid);
    return new BackupFile(backup).restore(prepare(config), wait, Clock.systemUTC());
  }

  /** Recovers with the default wait. */
  public static RecoveryReport recover(Path survivor, StoreConfig config) {
    return recover(survivor, config, Optional.empty());
  }

  /**
   * Implements {@code RaftLeases.recover}, which lists the guarantees.
   *
   * @param wait the wait for old holders; empty for the longest TTL in the data
   */
  public static RecoveryReport recover(Path survivor, StoreConfig config, Optional<Duration> wait) {
    wait.ifPresent(HolderWait::requireValid);
    return Recovery.run(survivor, prepare(config), wait, Clock.systemUTC());
  }

  /**
   * Transfers leadership if this node has it, then stops the node and its threads. Takes at most a
   * few seconds, even without a quorum. Idempotent.
   */
  @Override
  public void close() {
    try (log) {
      replica.close();
    }
  }
}
