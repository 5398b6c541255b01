package io.leasehold.raft;

import static java.util.Objects.requireNonNull;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseException;
import io.leasehold.LeaseIndeterminateException;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.LeaseUnavailableException;
import io.leasehold.Subscription;
import io.leasehold.TimedLease;
import io.leasehold.concurrent.BeforeClose;
import io.leasehold.concurrent.Futures;
import io.leasehold.concurrent.Threads;
import io.leasehold.raft.internal.lease.LeaseClient;
import io.leasehold.raft.internal.runtime.CallbackExecutor;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.runtime.FallbackExecutor;
import io.leasehold.raft.internal.runtime.JvmExitBlocker;
import io.leasehold.raft.internal.runtime.ShutdownHook;
import io.leasehold.raft.internal.runtime.SystemClocks;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.RandomSessionIds;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.raft.meters.NodeMeters;
import io.leasehold.store.BackupContents;
import io.leasehold.store.BackupReport;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.ProposeException;
import io.leasehold.store.RecoveryReport;
import io.leasehold.store.StoreNode;
import io.leasehold.store.StoreStatus;
import io.leasehold.store.TableDigest;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.ExecutorTimer;
import io.leasehold.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases for a cluster: this process embeds one replica of the store, and holds its leases by one
 * session. Safe for many threads.
 *
 * <pre>{@code
 * RaftLeases leases = RaftLeases.start(RaftLeasesConfig.of("shop", "n1", members, folder));
 * Lease lease = leases.lease(LeaseSettings.of("invoices", "n1", Duration.ofSeconds(10)));
 * }</pre>
 */
public final class RaftLeases implements LeaseProvider {

  private static final Logger LOG = LoggerFactory.getLogger(RaftLeases.class);

  /** How long a majority may take to answer. */
  private static final Duration HEALTH_LIMIT = Duration.ofMillis(1_500);

  private static final String PROBED_LEASE = "leasehold/health";

  private final LeaseStore store;
  private final ClientRuntime runtime;
  private final LeaseClient client;
  private final Duration requestTimeout;
  private final HealthCheck healthCheck;
  private final long closeWaitNanos;
  private final List<AutoCloseable> closedLast;
  private final BeforeClose beforeClose = new BeforeClose();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CountDownLatch ended = new CountDownLatch(1);

  /**
   * @param closedLast what was opened for this provider, in the order in which it is to be closed
   */
  RaftLeases(
      LeaseStore store,
      ClientRuntime runtime,
      Supplier<SessionId> newSessionIds,
      ClientSettings settings,
      ClientMetrics meters,
      List<AutoCloseable> closedLast) {
    this.store = store;
    this.runtime = runtime;
    this.client =
        new LeaseClient(new LocalTransport(store), runtime, newSessionIds, settings, meters);
    this.requestTimeout = settings.requestTimeout();
    this.healthCheck =
        new HealthCheck(
            store::status,
            () -> client.inspector().find(PROBED_LEASE),
            runtime.timer(),
            HEALTH_LIMIT);
    this.closeWaitNanos = settings.closeTimeout().plusMillis(500).toNanos();
    this.closedLast = closedLast;
  }

  /**
   * Starts a node where it left off. A new cluster begins when all of its members, with empty
   * folders, have been up at once; from then on a majority is enough. A node with an empty folder
   * whose cluster has begun before serves nobody until it is added, for it would have forgotten
   * what a member of its name voted for: keep the folder on a disk that outlives the process.
   * Returns when the replica runs, without waiting for the others; calls made before there is a
   * quorum wait for it within their timeouts. The JVM runs on until the node is closed, also when
   * its main thread has ended.
   *
   * @throws io.leasehold.store.StoreStartException with one sentence on what is wrong and what to
   *     do: the port is in use, the folder belongs to another node, is not writable, is in use, is
   *     full or is not readable
   */
  public static RaftLeases start(RaftLeasesConfig config) {
    return builder(config).start();
  }

  /**
   * Starts a durable single-node store for development: node {@code n1} of cluster {@code dev}, on
   * a free loopback port, closed on JVM shutdown. It excludes holders within this process only.
   *
   * @param dataDirectory created if missing; the next start continues from its contents
   * @throws io.leasehold.store.StoreStartException as {@link #start} does
   */
  public static RaftLeases startSingleNode(Path dataDirectory) {
    return builder(SingleNodeConfig.of(dataDirectory)).closeOnJvmShutdown().start();
  }

  /**
   * Prepares one member's data directory from a {@linkplain #backup backup}. Stop the old cluster,
   * call this with the same file for every member of the new one, then start them. {@link
   * StoreNode#restore} lists the guarantees.
   *
   * @param config the new member, with a new cluster name and an empty data directory
   * @throws io.leasehold.store.StoreStartException if the backup cannot be restored
   */
  public static BackupContents restore(Path backup, RaftLeasesConfig config) {
    return StoreNode.restore(backup, config.store());
  }

  /**
   * Prepares the data directory of one member of a new cluster from a survivor's, after the
   * permanent loss of a majority. See {@link StoreNode#recover}, and follow {@link
   * RecoveryReport#advice} before starting the new members.
   */
  public static RecoveryReport recover(Path survivor, RaftLeasesConfig config) {
    return StoreNode.recover(survivor, config.store());
  }

  /** Returns a builder for the wiring that few need. */
  public static Builder builder(RaftLeasesConfig config) {
    return new Builder(config);
  }

  @Override
  public Lease lease(LeaseSettings settings) {
    if (settings == null) {
      throw new InvalidLeaseArgumentException("settings", "must not be null");
    }
    if (runtime.isClosing()) {
      throw new IllegalStateException("This provider is closed; start a new one");
    }
    beforeClose.allow(settings.ttl());
    return client.lease(settings);
  }

  @Override
  public Optional<TimedLease> timedLease(String name, String owner) {
    beforeClose.allow(requestTimeout);
    return Optional.of(client.timedLease(name, owner));
  }

  @Override
  public LeaseInspector inspector() {
    return client.inspector();
  }

  @Override
  public Subscription beforeClose(Supplier<? extends CompletionStage<?>> stop) {
    return beforeClose.add(stop);
  }

  /** Returns what this node's replica knows of itself and the group; local, never blocks. */
  public StoreStatus status() {
    return store.status();
  }

  /**
   * How often this node has refused something of a kind since its start: calls to its port from
   * others than members, and members that it called and that could not show who they are.
   */
  public long refused(PeerRefusal kind) {
    return store.refused(kind);
  }

  /**
   * Looks whether this node can serve now, which takes a majority that answers it; what is wrong
   * though it serves, here or with another member; and what to do. Many who ask at once cost no
   * more than one.
   *
   * @return completes within two seconds, and never fails: good for a readiness probe. For a
   *     liveness probe only {@link NodeHealth#needsRestart} is
   */
  public CompletionStage<NodeHealth> health() {
    return onCallbacks(healthCheck.look());
  }

  /**
   * Has the leadership of the store handed over, whichever member leads now. Takes a few seconds at
   * most, during which calls may have to wait.
   *
   * @param to the id of the member that is to lead
   * @return completes with whether it leads now; fails with {@link LeaseUnavailableException} when
   *     nothing was tried, because no leader is known or that member does not answer
   * @throws InvalidLeaseArgumentException if it is none of the members
   */
  public CompletionStage<Boolean> transferLeadership(String to) {
    return onCallbacks(store.transferLeadership(to));
  }

  /**
   * Takes a node into the cluster as a member: a new one, or the one that takes the place of a
   * member of that name whose folder is lost. To be called on a member, not on that node; which has
   * to run, with an empty folder and the members in its configuration. It is sent all that the
   * others hold, and counts for a majority from then on, unless it was started {@link
   * io.leasehold.store.StoreConfig#asListener as a listener}. Leases are held and granted
   * meanwhile. Without effect for what is a member already. One change at a time; another one is
   * waited for up to ten seconds.
   *
   * @param member its id, and where the others reach it
   * @return completes when it is a member, in this node's {@link #status} too; with much to send
   *     that takes a while, and fails after two minutes. Fails with {@link
   *     LeaseUnavailableException}, whose message says what is in the way and what to do: it does
   *     not answer there, is another node, or is of another cluster; and with {@link
   *     LeaseIndeterminateException} when it may still become a member, as after the end of the
   *     leader that was to take it in: look at the members, and try again
   */
  public CompletionStage<Void> addMember(Member member) {
    return onCallbacks(store.addMember(member));
  }

  /**
   * Takes a member, or a listener, out of the cluster for good; if it leads, another one does
   * first. Its node serves nobody any more, and learns of it within seconds; what it holds expires:
   * close it before, or soon after. To come back it needs an empty folder, and to be added.
   *
   * @param id of the member
   * @return completes when it is none any more; fails with {@link LeaseUnavailableException}, also
   *     when those that stay could decide nothing without it, and with {@link
   *     LeaseIndeterminateException} when it may still be taken out: look at the members, and try
   *     again
   * @throws InvalidLeaseArgumentException at once, if it is no member, or the last one that votes
   */
  public CompletionStage<Void> removeMember(String id) {
    return onCallbacks(store.removeMember(id));
  }

  /**
   * Takes a snapshot of this node's replica now, so that its log up to there may be dropped; it
   * also does so on its own now and then.
   *
   * @return completes with the index of the last log entry in the newest snapshot; fails with
   *     {@link LeaseUnavailableException} if there is none after a few seconds
   */
  public CompletionStage<Long> snapshot() {
    return onCallbacks(store.snapshot());
  }

  /**
   * Returns a digest of this node's replica as one log entry has left it: for whoever wants to see
   * that replicas agree. Reads the whole table, and local state only.
   *
   * @param index of the entry. If more has been applied already, as for 0, the digest is of what
   *     there is now, and says of which entry
   * @return fails with {@link LeaseUnavailableException} if the replica does not get there in time,
   *     or cannot be read
   */
  public CompletionStage<TableDigest> digestAt(long index) {
    return onCallbacks(store.digestAt(index));
  }

  /**
   * Writes a backup for {@link #restore}. It contains every acknowledged change if a majority
   * responds in time, and otherwise this node's table and log; {@link #backupWithReport} tells
   * which.
   *
   * @param file must not exist; it is complete and synced when the stage completes
   * @return completes with the index of the last log entry in the backup; fails with {@link
   *     LeaseUnavailableException}
   */
  public CompletionStage<Long> backup(Path file) {
    return onCallbacks(writeBackup(file));
  }

  /** Like {@link #backup}, but also reports the lease count and whether a majority confirmed it. */
  public CompletionStage<BackupReport> backupWithReport(Path file) {
    return onCallbacks(writeBackup(file).thenApply(index -> BackupReport.read(file).orElseThrow()));
  }

  private CompletionStage<Long> writeBackup(Path file) {
    requireNonNull(file, "file");
    return client
        .admin()
        .read("a read for a backup")
        .handle((caughtUp, failure) -> failure == null)
        .thenCompose(confirmed -> confirmed ? store.backupConfirmed(file) : store.backup(file));
  }

  private <T> CompletionStage<T> onCallbacks(CompletionStage<T> source) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        source.whenComplete(
            (value, failure) ->
                runtime.complete(
                    result, value, failure == null ? null : toLeaseException(failure)));
    return result;
  }

  private static LeaseException toLeaseException(Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    return cause instanceof ProposeException refusal && refusal.certainlyNotApplied()
        ? new LeaseUnavailableException("The store has refused: " + cause.getMessage(), cause)
        : new LeaseIndeterminateException(
            "The store has not confirmed it: " + cause.getMessage(), cause);
  }

  /**
   * Tells of each change of the leader as far as this node knows; empty when it knows of none. The
   * handler runs on the callback executor.
   */
  public Subscription onLeaderChange(Consumer<Optional<String>> handler) {
    requireNonNull(handler, "handler");
    return store.watch(new LeaderWatcher(runtime.callbacks(), handler));
  }

  boolean isClosed() {
    return closed.get();
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    // A worker that is told to end by an interrupt closes all the same, and its leases are
    // released.
    boolean interrupted = Thread.interrupted();
    beforeClose.run();
    try {
      if (!client.close(beforeClose.hasStopped()).get(closeWaitNanos, TimeUnit.NANOSECONDS)) {
        LOG.info("No quorum confirmed the close; any leases of this node expire after their TTL");
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("The leases of this node could not be released in time; they end with their ttl", e);
    }
    client.failTimedCalls();
    closeAll(closedLast);
    ended.countDown();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void closeAll(List<AutoCloseable> resources) {
    for (AutoCloseable resource : resources) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.warn("Closing {} failed", resource, e);
      }
    }
  }

  /** Closes it, or waits a bounded time for whoever is closing it already. */
  void closeInFull() {
    close();
    try {
      long limitNanos = beforeClose.limit().toNanos() + 2 * closeWaitNanos;
      if (!ended.await(limitNanos, TimeUnit.NANOSECONDS)) {
        LOG.warn("This provider is still being closed; not waiting for it any longer");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Wires a provider. Not thread-safe. */
  public static final class Builder {

    private final RaftLeasesConfig config;
    private @Nullable Executor callbacks;
    private @Nullable MeterRegistry meters;
    private boolean metersByLease;
    private boolean shutdownHook;

    private Builder(RaftLeasesConfig config) {
      this.config = requireNonNull(config, "config");
    }

    /**
     * Sets where handlers and completions run, instead of on threads of the provider's own. It must
     * not run tasks on the calling thread, and is not shut down with the provider. What it refuses
     * runs on threads of the provider's own, and a warning is logged.
     */
    public Builder callbackExecutor(Executor executor) {
      this.callbacks = requireNonNull(executor, "executor");
      return this;
    }

    /**
     * Has this node measured into a registry until it is closed: docs/METERS.md has what. Without
     * one nothing is measured.
     */
    public Builder meters(MeterRegistry registry) {
      this.meters = requireNonNull(registry, "registry");
      return this;
    }

    /**
     * Has meters of acquires, releases, losses and hand-overs told for each lease, by the tag
     * {@code lease}. Each lease that is ever asked for is some two dozen meters more until this
     * provider is closed: for applications that have few names, and know them.
     */
    public Builder metersByLease() {
      this.metersByLease = true;
      return this;
    }

    /** Closes the provider when the JVM shuts down in order. */
    public Builder closeOnJvmShutdown() {
      this.shutdownHook = true;
      return this;
    }

    /** Starts the node; see {@link RaftLeases#start}. */
    public RaftLeases start() {
      StoreNode store = StoreNode.start(config.store());
      List<AutoCloseable> opened = new CopyOnWriteArrayList<>(List.of(store));
      try {
        return startClient(store, opened);
      } catch (RuntimeException | Error e) {
        closeAll(opened);
        throw e;
      }
    }

    private RaftLeases startClient(StoreNode store, List<AutoCloseable> opened) {
      String nodeId = config.store().nodeId();
      Ticker ticker = SystemClocks.ticker();
      ClientMetrics metrics = measure(store, ticker, opened);
      ExecutorTimer timer = new ExecutorTimer("lease-timer-" + nodeId, store::abort);
      opened.add(timer);
      CallbackExecutor own = new CallbackExecutor(nodeId, timer);
      opened.add(own);
      // Separate from the callback threads, which may all be blocked waiting for the strand.
      ExecutorService overflow =
          Executors.newCachedThreadPool(Threads.daemons("lease-strand-" + nodeId));
      opened.add(overflow::shutdown);
      RaftLeases leases =
          new RaftLeases(
              store,
              new ClientRuntime(
                  ticker,
                  timer,
                  callbacks == null ? own : new FallbackExecutor(callbacks, own),
                  overflow,
                  store::abort),
              RandomSessionIds.create(new SecureRandom()),
              config.clientSettings(),
              metrics,
              opened);
      opened.add(JvmExitBlocker.start(nodeId));
      SystemClocks.detectSuspends(timer, leases.client::distrustClock).ifPresent(opened::add);
      if (shutdownHook) {
        opened.add(ShutdownHook.install(leases::closeInFull, nodeId));
      }
      return leases;
    }

    private ClientMetrics measure(StoreNode store, Ticker ticker, List<AutoCloseable> opened) {
      if (meters == null) {
        return ClientMetrics.NONE;
      }
      NodeMeters measured =
          NodeMeters.open(meters, config.store().cluster(), store, ticker, metersByLease);
      opened.add(0, measured); // Closed before the store that they read.
      return measured.holder();
    }
  }
}
