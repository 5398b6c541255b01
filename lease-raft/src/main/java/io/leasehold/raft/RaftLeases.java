package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.Internal;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.internal.concurrent.ProviderAtExit;
import io.leasehold.internal.concurrent.VirtualThreads;
import io.leasehold.internal.provider.RandomIds;
import io.leasehold.raft.internal.admin.EndpointAdmin;
import io.leasehold.raft.internal.hold.Holds;
import io.leasehold.raft.internal.lease.WarmUp;
import io.leasehold.raft.internal.member.MemberInternals;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.meters.IdentityMeters;
import io.leasehold.raft.internal.meters.NodeMeters;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.JvmExitBlocker;
import io.leasehold.raft.internal.runtime.SystemClocks;
import io.leasehold.raft.internal.runtime.WorkerThreads;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.PendingReleases;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.store.BackupContents;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.RecoveryReport;
import io.leasehold.store.StoreStartException;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.member.StoreInternals;
import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.peers.WorkState;
import io.leasehold.store.member.storage.ReleasesFile;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.store.protocol.ProposeException;
import io.leasehold.time.ExecutorTimer;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease provider that embeds one replica of a Raft cluster. All its leases are renewed through
 * one session. Thread-safe.
 *
 * <pre>{@code
 * RaftLeases leases = RaftLeases.start(MemberConfig.of("shop", "n1", members, directory));
 * Lease lease = leases.lease(LeaseSettings.of("invoices", "n1", Duration.ofSeconds(10)));
 * }</pre>
 *
 * <p>An interrupt of the calling thread can fail the start, which you can then repeat.
 *
 * <h2>JVM-wide effects</h2>
 *
 * <p>Until it closes, a member keeps the JVM running, has a shutdown hook and an MBean under {@code
 * Ratis:service=RaftServer}, and has its {@code ratis.*} meters in Micrometer's global registry. It
 * also filters the stack traces of malformed requests from two {@code java.util.logging} loggers of
 * Ratis' gRPC; your own filters still apply. Providers share some threads, which end after the last
 * provider has closed. These effects are permanent:
 *
 * <ul>
 *   <li>RocksDB's and Netty's native libraries are loaded. RocksDB's background threads are shared
 *       with its other users.
 *   <li>The {@code TcpMetrics} logger of Ratis' gRPC is set to {@code WARNING} if it would inherit
 *       {@code INFO}.
 *   <li>Ratis sets the system property {@code
 *       org.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads} to false if it is
 *       unset.
 *   <li>For its other users in this class loader too, Ratis no longer calls {@code System.exit},
 *       reports its metrics through Leasehold's Micrometer adapter, and accepts host names that are
 *       not valid in a URI. It loads classes by name through Leasehold's class loader, unless it
 *       has already chosen another.
 * </ul>
 *
 * <h2>Large sessions</h2>
 *
 * <p>When a session with more than 1,000 leases closes or expires, the leader ends them gradually.
 * The same can happen to smaller sessions that close together, if they have more than 2,000 leases
 * in all. A queued acquire counts as a lease. A gradual end can take long, and slows other
 * requests. Another owner can acquire such a lease immediately, but listings and watches show it as
 * held, and queued callers wait. If a close leaves any lease to expire, the node releases the
 * others itself, and those that remain after {@code close-timeout} expire too.
 *
 * <p>If more than 100 hand-overs, revocations or expiries affect a session between two of its
 * requests, the node may have to read all its leases again. It extends no deadline during this
 * reconciliation, and loses the leases whose deadline passes first.
 *
 * <h2>Shared resources</h2>
 *
 * <p>At its process' thread limit, such as a container's {@code pids.max}, a member keeps
 * replicating and renewing, and {@code checkAlive()} stays correct. But it cannot be elected and
 * may fail to vote. Callbacks wait, including {@code onLost}. Handshakes, snapshots, backups and
 * administrative requests can fail, and a close has no time limit. The member serves again once
 * threads are available, without the leases that it could not renew.
 *
 * <p>All RocksDB databases of a process share their flush threads. While your own database flushes,
 * a member's snapshots, backups and close wait, as does a new member's first entry. Writes wait
 * only after a further 16 MB.
 *
 * <p>Ratis and gRPC bypass Leasehold's log queue, so a blocked appender stalls the replica on the
 * rare occasions when they log. To rule that out, give only {@code org.apache.ratis} a non-blocking
 * appender, such as Logback's {@code AsyncAppender} with {@code neverBlock}, and {@code
 * additivity="false"}.
 *
 * <p>A blocked thread does not stop a member. Even after {@link #close()}, the data directory stays
 * locked until the block or the process ends.
 *
 * <p>Kafka Streams 3.x brings an older RocksDB, so select a supported one and test both libraries
 * with it. Flink needs its own {@code frocksdbjni}, so use a remote client there.
 *
 * <h2>Native library</h2>
 *
 * <p>A start unpacks RocksDB's library into {@code ROCKSDB_SHAREDLIB_DIR}, or else {@code
 * java.io.tmpdir}. If that directory is missing, read-only or mounted {@code noexec}, it uses the
 * data directory. A library on {@code java.library.path} takes precedence.
 *
 * <h2>Suspend</h2>
 *
 * <p>A suspend counts towards the deadlines on Linux, and with the etcd and Kubernetes backends.
 * Otherwise waking loses all leases, also a remote client's: on macOS and Windows, where a wall
 * clock that jumps over 500 ms ahead does too, on a 32-bit JVM, and if native access is denied.
 *
 * <h2>Faster starts</h2>
 *
 * <p>Run a throwaway member or client once with {@code -XX:ArchiveClassesAtExit=leasehold.jsa}, and
 * start the real ones with {@code -XX:SharedArchiveFile=leasehold.jsa}. The class path must consist
 * of jars, and the JVM ignores the archive once the JDK or a jar changes.
 *
 * <h2>Redeployment</h2>
 *
 * <p>Close every member before undeploying. Netty and protobuf keep thread-locals on the threads
 * that called it, so Tomcat retains each old class loader. To free the loaders, start and close the
 * provider on short-lived threads, and wait 5 s after closing. Any other thread that called the
 * member must end too. The native library stays loaded, which costs memory for each deployment, and
 * the JDK's caches and shared threads can hold a few old loaders.
 *
 * <p>A servlet container may warn about Ratis' daemon threads {@code timer0} to {@code timer7}.
 * They end at a garbage collection, 5 s or more after the last member has closed.
 */
public final class RaftLeases implements LeaseProvider {

  final LeaseStore store;
  private final ClientRuntime runtime;
  private final ClientProvider provider;
  private final HealthCheck healthCheck;
  private final Optional<Holds> holds;

  /**
   * @param closedLast the provider's resources, in closing order
   */
  RaftLeases(
      LeaseStore store,
      ClientRuntime runtime,
      Supplier<SessionId> newSessionIds,
      ClientSettings settings,
      ClientMetrics meters,
      List<AutoCloseable> closedLast) {
    this(
        store,
        new ClientProvider(
            new LocalTransport(store, runtime, settings.requestTimeout()),
            runtime,
            newSessionIds,
            settings,
            meters,
            closedLast),
        Optional.empty());
  }

  private RaftLeases(LeaseStore store, ClientProvider provider, Optional<Holds> holds) {
    this.holds = holds;
    this.store = store;
    this.runtime = provider.runtime();
    this.provider = provider;
    this.healthCheck =
        new HealthCheck(
            store::status,
            store::figures,
            provider::readWithQuorum,
            runtime.timer(),
            QuorumProbe.LIMIT);
  }

  /**
   * Starts a node from its data directory. Returns once the local replica runs; calls made before
   * there is a quorum wait for one until they time out. The node keeps the JVM running until it is
   * closed.
   *
   * <p>A new cluster bootstraps when all its members are up at the same time with empty data
   * directories. Beyond loopback, that first start needs {@link MemberConfig#bootstrapDate}. After
   * that, a majority is enough. A node that starts empty in an existing cluster has lost its votes,
   * so it does not serve until it is {@linkplain ClusterAdmin#addMember added}. Keep the data
   * directory on a persistent disk.
   *
   * @throws StoreStartException if the port is in use, or the data directory is in use, full,
   *     unreadable, unwritable or another node's; the message gives the remedy
   */
  public static RaftLeases start(MemberConfig config) {
    return builder(config).start();
  }

  /**
   * Starts a durable single-node store for development: node {@code n1} of cluster {@code dev}, on
   * a free loopback port, closed on JVM shutdown. It excludes holders within this process only.
   *
   * @param dataDirectory created if missing; the next start continues from its contents
   * @throws StoreStartException as {@link #start(MemberConfig)} does
   */
  public static RaftLeases startSingleNode(Path dataDirectory) {
    requireServerLibraries();
    return SingleNodeConfig.start(
        dataDirectory, config -> builder(config).closeOnJvmShutdown().start());
  }

  /**
   * Creates the data directory of one member of a new cluster from a {@linkplain
   * ClusterAdmin#backup(Path) backup}. Call it for every member, with the same file, before
   * starting any of them.
   *
   * <p>New fencing tokens exceed all that the old cluster has granted so far, provided that this
   * machine's clock is within a day of the one that saved the backup. Leases and sessions get their
   * full TTL once the new cluster has a leader. Stop the old cluster first, because its holders are
   * not notified. A member that is restored again after bootstrap has a new identity and must be
   * added.
   *
   * <p>Grants after the backup are missing, and their holders may still be working. The new cluster
   * therefore does not serve until the longest TTL in the backup has passed since this call, and
   * its members' {@linkplain #health health} says so.
   *
   * @param config the new member, with a new cluster name and an empty data directory
   * @return a description of the restored backup
   * @throws StoreStartException if the restore fails; the data directory is left empty
   */
  public static BackupContents restore(Path backup, MemberConfig config) {
    requireServerLibraries();
    return StoreNode.restore(backup, config.store());
  }

  /**
   * Like {@link #restore(Path, MemberConfig)}, with another wait for the old cluster's holders.
   *
   * @param wait the longest TTL that any application uses, or zero if all holders have exited
   * @throws IllegalArgumentException if the wait is negative or exceeds 24 h
   */
  public static BackupContents restore(Path backup, MemberConfig config, Duration wait) {
    requireServerLibraries();
    return StoreNode.restore(backup, config.store(), Optional.of(wait)).contents();
  }

  /**
   * Creates the data directory of one member of a new cluster from the table and log of a surviving
   * member, after the permanent loss of a majority. Call it for every new member, with the same
   * survivor or a copy of it, before starting any of them.
   *
   * <p>Recovered leases get their full TTL, and new fencing tokens are greater than the old
   * cluster's, unless a token floor took effect after the recovered data. Grants that the survivor
   * never received are missing, so the new cluster does not serve until {@link
   * RecoveryReport#longestTtl} has passed since this call. Stop the old cluster first.
   *
   * <p>The survivor may be too damaged to start. Recovery needs only an intact table or snapshot,
   * or a log that was never compacted. {@link RecoveryReport#warnings} names damage that may have
   * lost leases or a token floor.
   *
   * @param survivor the data directory of a stopped member; it is not modified
   * @param config the new member, with a new cluster name and an empty data directory
   * @throws StoreStartException if recovery fails; the new data directory is left empty
   */
  public static RecoveryReport recover(Path survivor, MemberConfig config) {
    requireServerLibraries();
    return StoreNode.recover(survivor, config.store());
  }

  /**
   * Like {@link #recover(Path, MemberConfig)}, with another wait for the old cluster's holders.
   *
   * @param wait the longest TTL that any application uses, or zero if all holders have exited
   * @throws IllegalArgumentException if the wait is negative or exceeds 24 h
   */
  public static RecoveryReport recover(Path survivor, MemberConfig config, Duration wait) {
    requireServerLibraries();
    return StoreNode.recover(survivor, config.store(), Optional.of(wait));
  }

  private static void requireServerLibraries() {
    try {
      for (String name : List.of("org.apache.ratis.server.RaftServer", "org.rocksdb.RocksDB")) {
        Class.forName(name, false, StoreStatus.class.getClassLoader());
      }
    } catch (ClassNotFoundException e) {
      throw new StoreStartException(
          "A member needs Ratis and RocksDB, which lease-client excludes: class %s is missing; depend on lease-raft instead, or use RemoteLeases"
              .formatted(e.getMessage()),
          e);
    }
  }

  /** Returns a builder for setting metrics, a callback executor or a shutdown hook. */
  public static Builder builder(MemberConfig config) {
    return new Builder(config);
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    return provider.lease(settings);
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    return provider.timedLease(name, owner);
  }

  @Override
  public LeaseInspector inspector() {
    return provider.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return provider.beforeClose(stop);
  }

  /**
   * Returns the administration of the whole cluster, which reaches the other members through their
   * Raft ports. It needs no client port and no right.
   */
  public ClusterAdmin admin() {
    return new EndpointAdmin(storeNode().adminEndpoint(), runtime);
  }

  /** Returns the local replica's view of itself and the cluster. Never blocks. */
  public StoreStatus status() {
    return store.status();
  }

  /**
   * Returns the number of peer rejections of one kind since the node started. This covers incoming
   * requests from non-members and outgoing connections to members that failed authentication.
   */
  public long refused(PeerRefusal kind) {
    return store.refused(kind);
  }

  /**
   * Checks whether this node can reach a quorum, and reports known problems of any member with
   * their remedies. Concurrent checks share one request.
   *
   * @return completes within two seconds and never fails. Use {@link NodeHealth#serves} for a
   *     readiness probe, and only {@link NodeHealth#needsRestart} for a liveness probe
   */
  public CompletionStage<NodeHealth> health() {
    return onCallbacks(VirtualThreads.callOnPlatform(healthCheck::run));
  }

  /**
   * Returns what the server and Spring need beyond this class' methods. Calls nothing on a mock.
   *
   * @hidden
   */
  @Internal
  public static MemberInternals internalsOf(RaftLeases leases) {
    return new MemberInternals(
        leases.store,
        leases.store,
        leases.holds,
        leases::catchUp,
        leases::onCallbacks,
        leases::isClosed);
  }

  /** Completes with whether the local replica has caught up with a majority. */
  private CompletionStage<Boolean> catchUp(String purpose) {
    return provider.client().admin().read(purpose).handle((_, failure) -> failure == null);
  }

  private <T> CompletionStage<T> onCallbacks(CompletionStage<T> source) {
    return runtime.relay(source, RaftLeases::toLeaseException);
  }

  private static LeaseException toLeaseException(Throwable cause) {
    return cause instanceof ProposeException refusal && refusal.certainlyNotApplied()
        ? new LeaseUnavailableException(
            "The store rejected the request: " + cause.getMessage(), cause)
        : new LeaseIndeterminateException(
            "The store did not confirm the request: " + cause.getMessage(), cause);
  }

  /**
   * Registers a handler for the leader changes that this node observes. The handler runs on the
   * callback executor and receives the leader's id, or empty if no leader is known.
   */
  public Subscription onLeaderChange(Consumer<Optional<String>> handler) {
    requireNonNull(handler, "handler");
    return store.watch(new LeaderWatcher(runtime.callbacks(), handler));
  }

  StoreNode storeNode() {
    return (StoreNode) store;
  }

  boolean isClosed() {
    return provider.isClosed();
  }

  /**
   * {@inheritDoc}
   *
   * <p>If other members are stopping too and their work needs this member's vote, the close waits
   * for up to the grace of that work. So does the JVM's exit. If this member's stop would end the
   * quorum while another member runs work, it allows 2 s for that member's stop to begin.
   */
  @Override
  public void close() {
    provider.close();
  }

  /** Configures and starts a provider. Not thread-safe. */
  public static final class Builder {

    private final MemberConfig config;
    private @Nullable Executor callbacks;
    private @Nullable MeterRegistry meters;
    private boolean metersByLease;
    private boolean shutdownHook;

    private Builder(MemberConfig config) {
      this.config = requireNonNull(config, "config");
    }

    /**
     * Sets the executor for handlers and completions. It must not run tasks on the calling thread,
     * or block in {@code execute}, and is not shut down with the provider. The stages of a {@link
     * TimedLease} always complete on the provider's threads.
     *
     * <p>These tasks run on the provider's own threads instead, with a logged warning: those that
     * the executor rejects, loss handlers that it has not started within 250 ms, and all waiting
     * tasks once it has started none for about 5 s. After a lease's deadline, a loss handler waits
     * for at most half of the lease's margin.
     */
    public Builder callbackExecutor(Executor executor) {
      this.callbacks = requireNonNull(executor, "executor");
      return this;
    }

    /**
     * Registers this node's metrics until it is closed; docs/metrics.md lists them. Without a
     * registry they are not recorded.
     *
     * <p>Waiters of a semaphore or read-write lease count as waiting and as queued acquires. Their
     * tickets count in {@code leasehold.leases} and {@code leasehold.events}. A writer counts as
     * one waiter per reader that it waits for, up to 100.
     *
     * <p>Timed leases, such as ShedLock's locks, count in acquires and releases, but not as held,
     * renewed or lost. A run that ShedLock skips is a {@code refused} acquire.
     */
    public Builder meters(MeterRegistry registry) {
      this.meters = requireNonNull(registry, "registry");
      return this;
    }

    /**
     * Adds the tag {@code lease} to the meters for acquires, releases, losses and hand-overs. Each
     * lease name adds about two dozen meters until the provider is closed, so use this only with a
     * small, fixed set of names. Each permit and partition counts as a name, but the names that a
     * recipe generates share one tag per kind, such as {@code NAME/readers/}. Providers that share
     * a registry need the same setting.
     */
    public Builder metersByLease() {
      this.metersByLease = true;
      return this;
    }

    /**
     * Closes the provider from a JVM shutdown hook. The hook first waits up to 20 s for open
     * scopes, locks and permits (docs/locks.md, Shutdown), until none has been open for half a
     * second. Other hooks can take new ones meanwhile. If none is in use, it closes immediately. It
     * does not wait for those that the caller of {@code System.exit} has taken with a blocking
     * call. Singletons, jobs and partitions stop and release their leases during the wait.
     */
    public Builder closeOnJvmShutdown() {
      this.shutdownHook = true;
      return this;
    }

    /** Starts the node; see {@link RaftLeases#start(MemberConfig)}. */
    public RaftLeases start() {
      requireServerLibraries();
      StoreNode store = StoreNode.start(config.store());
      return ProviderAssembly.run(store.node(), assembly -> startClient(store, assembly));
    }

    private RaftLeases startClient(StoreNode store, ProviderAssembly assembly) {
      assembly.closeFirst(store);
      ClientMetrics metrics = measure(store, assembly);
      ExecutorTimer timer = new ExecutorTimer("lease-timer-" + store.node(), store::abort);
      assembly.closeLast(timer);
      var _ = timer.schedule(Duration.ZERO, () -> {}); // Starts its thread while that is possible.
      ClientRuntime runtime =
          assembly.startRuntime(timer, new WorkerThreads(), callbacks, store::abort);
      assembly.closeLast(JvmExitBlocker.start(store.node()));
      Random random = RandomIds.reseed();
      StoreInternals internals = new StoreInternals(store);
      Holds holds =
          new Holds(
              config.cluster(),
              internals::restoredToken,
              store,
              runtime,
              config.clientSettings(),
              random);
      assembly.closeFirst(holds);
      LocalTransport transport =
          new LocalTransport(
              store,
              runtime,
              Collections.max(
                  List.of(config.clientSettings().requestTimeout(), config.store().readTimeout())));
      ClientProvider provider =
          assembly.startProvider(
              transport,
              runtime,
              RandomSessionIds.create(random),
              config.clientSettings(),
              metrics,
              shutdownHook);
      lingerForOthers(internals, provider, assembly);
      ReleasesFile record = internals.releasesFile();
      PendingReleases pending = PendingReleases.start(runtime, transport, record.read());
      assembly.closeFirst(() -> record.save(pending.with(provider.client().unfinishedBatches())));
      // The warm-up uses the time in which the replica is still looking for a leader.
      WarmUp.run();
      return new RaftLeases(store, provider, Optional.of(holds));
    }

    /** Keeps the member voting, in a close or at the JVM's exit, while others finish their work. */
    private void lingerForOthers(
        StoreInternals store, ClientProvider provider, ProviderAssembly assembly) {
      ProviderAtExit exit = provider.atExit();
      store.reportWork(() ->
          provider.work().isStopping()
              ? new WorkState(true, exit.stillNeeds())
              : new WorkState(false, exit.wouldNeed()));
      assembly.closeFirst(provider.longStep(store::linger));
      if (!shutdownHook) {
        assembly.closeLast(exit.afterRecipes(store::linger));
      }
    }

    private ClientMetrics measure(StoreNode store, ProviderAssembly assembly) {
      if (meters == null) {
        return ClientMetrics.NONE;
      }
      NodeMeters measured =
          NodeMeters.open(meters, config.cluster(), store, SystemClocks.ticker(), metersByLease);
      assembly.closeFirst(measured); // The meters read the store, so they must close first.
      StoreInternals internals = new StoreInternals(store);
      IdentityMeters identities =
          new IdentityMeters(meters, config.cluster(), store.node(), internals.accounts().report());
      assembly.closeFirst(identities);
      internals.onUsage(identities::update);
      return measured.holder();
    }
  }
}
