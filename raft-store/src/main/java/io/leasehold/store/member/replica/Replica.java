package io.leasehold.store.member.replica;

import static io.leasehold.internal.concurrent.VirtualThreads.callOnPlatform;

import io.leasehold.Subscription;
import io.leasehold.internal.provider.NameFilter;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.BatchReply;
import io.leasehold.store.core.Limits;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.health.StartChecks;
import io.leasehold.store.member.patches.RatisGlobals;
import io.leasehold.store.member.patches.ServerStart;
import io.leasehold.store.member.peers.WorkState;
import io.leasehold.store.member.port.admin.AdminService;
import io.leasehold.store.member.port.admin.Administration;
import io.leasehold.store.member.port.admin.BackupSender;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.member.port.admission.UsageReport;
import io.leasehold.store.member.port.clients.ClientPort;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.StartFailures;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.LeaseStore.Reading;
import io.leasehold.store.protocol.LeaseStore.Watcher;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.store.protocol.StoreFigures;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.tls.MemberTls;
import io.leasehold.store.tls.PlaintextCheck;
import io.leasehold.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * One running replica. {@link ReplicaParts} wires its components, {@link ReplicaEvents} dispatches
 * their events, {@link ReplicaMonitor} checks them and {@link ReplicaShutdown} stops them.
 * Thread-safe. A call that may take one of Ratis' locks never runs on a virtual thread.
 */
public final class Replica implements LeaseStore, AutoCloseable {

  private static final QueuedLogger LOG = QueuedLogger.of(Replica.class);

  private final ReplicaParts parts;
  private final RaftServer server;
  private final ReplicaShutdown shutdown;
  private final ReplicaBackup backups;
  private final BackupSender backupSender;
  private final Combiner combiner;
  private final Administration administration;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Optional<ClientPort> clients = Optional.empty();

  private Replica(
      StoreConfig config,
      DataDirectory directory,
      Ticker ticker,
      Clock wallClock,
      Subscription ratisGlobals,
      Deque<Runnable> opened)
      throws IOException {
    Supervisor supervisor = new Supervisor(config.nodeId(), this::checkThreads, this::stopAborted);
    this.parts =
        new ReplicaParts(
            config,
            directory,
            ticker,
            wallClock,
            supervisor,
            this::stop,
            () -> administration().checkMembers(),
            closing::get,
            closed::get,
            opened);
    this.backups = parts.newBackups();
    this.backupSender = new BackupSender(config.nodeId(), directory::unfinishedBackup);
    this.combiner =
        new Combiner(
            new CombinedLog(),
            new BatchCodec(Limits.DEFAULT),
            parts::commitTime,
            ticker,
            parts.timer);
    var _ = parts.watchers.add(combiner, null);
    this.administration =
        new Administration(
            config.cluster(),
            this,
            parts.memberCalls,
            parts.clientUsage,
            parts.report::pollQuorum,
            parts.timer);
    // Build the server after every step that can fail, because it cannot be closed until it starts.
    this.server = parts.newServer(new AdminService(config.nodeId(), administration).forMembers());
    this.shutdown = parts.newShutdown(server, ratisGlobals);
  }

  /** Returns the sender that all ports share. */
  public BackupSender backupSender() {
    return backupSender;
  }

  /** Returns the accounts that all ports share. */
  public Accounts accounts() {
    return parts.accounts;
  }

  /** Whether nothing is known that would stop this failed replica again. Blocks on I/O. */
  public boolean canRestart() {
    return !parts.stateMachine.fatalErrors().outlastsRestart()
        && parts.supervisor.cause().filter(e -> directory().outlastsRestart(e, false)).isEmpty()
        && directory().allowsStart();
  }

  /** See {@link io.leasehold.store.member.StoreInternals#isAccepted}. */
  public boolean isAccepted() {
    return !parts.stateMachine.fatalErrors().isDismissal() && parts.membership.isAccepted();
  }

  public DataDirectory directory() {
    return parts.directory;
  }

  /** Passes the usage to a listener every second, on the node's timer. */
  public void onUsage(Consumer<UsageReport> listener) {
    parts.usage.addListener(listener);
  }

  private void checkThreads() {
    if (!parts.report.isOver()) {
      parts.checkThreads();
      clients.ifPresent(ClientPort::checkThreads);
    }
  }

  private void stopAborted(String why, Throwable cause) {
    shutdown.stopAborted(why, cause);
  }

  private void stop(String why) {
    shutdown.stop(why);
  }

  /**
   * Starts a replica, after {@link StartChecks}. Its cluster may not have a leader yet when this
   * returns.
   *
   * @param wallClock determines the first fencing token of a new cluster
   * @throws StoreStartException with the cause and the remedy
   */
  @SuppressWarnings("ReferenceEquality") // Identity is intended.
  public static Replica start(StoreConfig config, Ticker ticker, Clock wallClock) {
    Deque<Runnable> opened = new ArrayDeque<>();
    try {
      Subscription ratisGlobals = RatisGlobals.open();
      opened.push(ratisGlobals::close);
      PlaintextCheck.of(config)
          .ifPresent(why -> {
            throw new StoreStartException(why, null);
          });
      DataDirectory directory = DataDirectory.open(config);
      opened.push(directory::close);
      StartFailures.requireRoom(config);
      StartFailures.requireFreePort(config);
      Replica replica = new Replica(config, directory, ticker, wallClock, ratisGlobals, opened);
      opened.clear();
      opened.push(replica::close);
      return ServerStart.asDaemon(config.nodeId(), () -> replica.start(ticker));
    } catch (IOException | RuntimeException | Error e) {
      for (Runnable close : opened) {
        try {
          close.run();
        } catch (RuntimeException | Error alsoFailed) {
          if (alsoFailed != e) {
            e.addSuppressed(alsoFailed);
          }
        }
      }
      throw StartFailures.explain(config, e);
    }
  }

  private Replica start(Ticker ticker) throws IOException {
    ServerStart.start(server);
    LOG.info(
        "node {} of cluster {} started on {}",
        parts.config.nodeId(),
        parts.config.cluster(),
        parts.config.self().address());
    parts.membership.start(server);
    parts.tls.ifPresent(MemberTls::start);
    if (parts.config.clientPort().isPresent()) {
      clients = Optional.of(openClientPort(ticker));
    }
    parts.startChecks();
    return this;
  }

  private ClientPort openClientPort(Ticker ticker) {
    ServerServiceDefinition admin =
        new AdminService(node(), administration).forClients(parts.config, backupSender);
    return ClientPort.start(
        parts.config, parts.newClientBackend(this), parts.accounts, admin, parts.tls, ticker);
  }

  public Administration administration() {
    return administration;
  }

  @Override
  public void abort(Throwable cause) {
    parts.supervisor.abort(cause);
  }

  @Override
  public long refused(PeerRefusal kind) {
    return parts.refusals.count(kind);
  }

  @Override
  public int connectedClients() {
    return clients.map(ClientPort::connected).orElse(0);
  }

  @Override
  public Optional<Duration> timeToCertificateExpiry() {
    return parts.tls.map(MemberTls::timeToExpiry);
  }

  @Override
  public boolean hasCertificateWarning() {
    return parts.tls.filter(MemberTls::hasCertificateWarning).isPresent();
  }

  @Override
  public int failureTolerance() {
    return callOnPlatform(parts.report::failureTolerance);
  }

  @Override
  public long clientRejections() {
    return clients.map(ClientPort::rejections).orElse(0L);
  }

  @Override
  public long leaderReplacements() {
    return parts.leaderChecks.slowLeader.replacements();
  }

  @Override
  public String node() {
    return parts.config.nodeId();
  }

  @Override
  public CompletionStage<BatchReply> propose(Batch batch, int attempt) {
    return propose(batch, parts.proposer.encode(batch), attempt);
  }

  private CompletionStage<BatchReply> propose(Batch batch, ByteString encoded, int attempt) {
    return serving(() -> parts.proposer.propose(batch, encoded, attempt));
  }

  @Override
  public CompletionStage<BatchReply> proposeCombined(Batch batch, int attempt, Duration maxDelay) {
    return serving(() -> combiner.propose(batch, attempt, maxDelay));
  }

  private final class CombinedLog implements Combiner.Log {

    @Override
    public boolean isGateOpen() {
      return parts.stateMachine.isGateOpen();
    }

    @Override
    public CompletionStage<BatchReply> propose(Batch batch, ByteString encoded, int attempt) {
      return Replica.this.propose(batch, encoded, attempt);
    }

    @Override
    public CompletionStage<List<BatchReply>> proposeAll(
        List<Batch> batches, ByteString encoded, int attempt) {
      return serving(() -> parts.proposer.proposeAll(batches, encoded, attempt));
    }
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(String to) {
    return serving(() -> parts.operations.transferLeadership(to));
  }

  @Override
  public CompletionStage<Void> addMember(Member member) {
    return changingMembers(() -> parts.membershipChange.add(member))
        .thenCompose(_ ->
            member.id().equals(node())
                ? administration.requireServing()
                : CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletionStage<Void> removeMember(String id) {
    return changingMembers(() -> parts.membershipChange.remove(id));
  }

  /** Refreshes the membership first: this node may have been added since the last tick. */
  private CompletionStage<Void> changingMembers(Supplier<CompletionStage<Void>> change) {
    return callOnPlatform(() -> {
      if (parts.local.isBound() && !parts.report.isOver()) {
        parts.membership.follow();
      }
      return unlessStopped(change);
    });
  }

  @Override
  public CompletionStage<Long> snapshot() {
    return serving(parts.snapshots::request);
  }

  /** Makes a call unless this replica has stopped. */
  private <T> CompletionStage<T> serving(Supplier<CompletionStage<T>> call) {
    return callOnPlatform(() -> unlessStopped(call));
  }

  private <T> CompletionStage<T> unlessStopped(Supplier<CompletionStage<T>> call) {
    Optional<String> no = parts.report.failure().or(parts.report::waitsFor);
    if (no.isPresent()) {
      return CompletableFuture.failedFuture(new ProposeException(no.get(), true, null));
    }
    try {
      return call.get();
    } catch (ProposeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public Subscription watch(Watcher watcher) {
    return parts.watchers.add(watcher, null);
  }

  @Override
  public Subscription watch(NameFilter leases, Watcher watcher) {
    return parts.watchers.add(watcher, leases);
  }

  @Override
  public CompletionStage<Reading> readAt(long index) {
    return callOnPlatform(() -> parts.reads.readAt(index));
  }

  @Override
  public CompletionStage<Long> confirmRead() {
    return callOnPlatform(parts.reads::confirm);
  }

  @Override
  public CompletionStage<TableDigest> digestAt(long index) {
    return callOnPlatform(() -> parts.reads.digestAt(index));
  }

  @Override
  public CompletionStage<Long> backup(Path file) {
    return serving(() -> backups.write(file, false));
  }

  @Override
  public CompletionStage<Long> backupConfirmed(Path file) {
    return serving(() -> backups.write(file, true));
  }

  @Override
  public StoreStatus status() {
    return callOnPlatform(parts.report::status);
  }

  @Override
  public long appliedIndex() {
    return parts.report.stateMachine().appliedIndex();
  }

  @Override
  public StoreFigures figures() {
    return callOnPlatform(parts.report::figures);
  }

  /** See {@link io.leasehold.store.member.StoreInternals#reportWork}. */
  public void reportWork(Supplier<WorkState> work) {
    parts.membership.linger().report(work);
  }

  /** See {@link io.leasehold.store.member.StoreInternals#linger}. */
  public void linger() {
    parts.membership.linger().await(parts.report::isOver);
  }

  /** Transfers leadership if possible, then stops. Bounded in time and idempotent. */
  @Override
  public void close() {
    if (closing.compareAndSet(false, true)) {
      try {
        // Close the client port first: the replica must keep serving while its clients move away.
        clients.ifPresent(ClientPort::close);
      } finally {
        closed.set(true);
        try {
          shutdown.close();
        } finally {
          administration.close();
        }
      }
    }
  }
}
