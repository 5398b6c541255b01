package io.leasehold.raft.internal.lease;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.protocol.LeaseStore;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The production lease client with an injected store, clock and timer, and access to its state. */
public final class ClientDriver {

  /** The margin that covers clocks whose rates are 11 % off real time. */
  public static final double MARGIN = 0.2;

  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** How long the store keeps a session that is not renewed. */
  public static final Duration SESSION_TTL = Duration.ofSeconds(30);

  public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  /** The limit of pending calls. */
  public static final int CALLS_MAX = 1_000;

  private final ClientRuntime runtime;
  private final LeaseClient node;

  /**
   * The client's timeouts and limits.
   *
   * @param margin the fraction of the TTL by which the local deadline precedes the expiry
   * @param requestTimeout how long a call waits for a response
   * @param sessionTtl how long the store keeps a session that is not renewed
   * @param closeTimeout how long a shutdown waits
   * @param batchSize the most commands in a batch and rows in a page
   */
  public record Options(
      double margin,
      Duration requestTimeout,
      Duration sessionTtl,
      Duration closeTimeout,
      int batchSize) {

    /** The production settings, with shorter timeouts. */
    public static final Options DEFAULT =
        new Options(MARGIN, REQUEST_TIMEOUT, SESSION_TTL, CLOSE_TIMEOUT);

    /** Uses the production batch size. */
    public Options(
        double margin, Duration requestTimeout, Duration sessionTtl, Duration closeTimeout) {
      this(margin, requestTimeout, sessionTtl, closeTimeout, ClientSettings.BATCH_SIZE);
    }

    /** Returns a copy with another batch size. */
    public Options withBatchSize(int size) {
      return new Options(margin, requestTimeout, sessionTtl, closeTimeout, size);
    }
  }

  /** Opens a session as soon as the store can be reached. */
  public ClientDriver(
      LeaseStore store,
      Ticker ticker,
      Timer timer,
      Executor callbacks,
      Supplier<SessionId> sessionIds,
      Options options) {
    this(store, ticker, timer, callbacks, sessionIds, options, ClientMetrics.NONE);
  }

  public ClientDriver(
      LeaseStore store,
      Ticker ticker,
      Timer timer,
      Executor callbacks,
      Supplier<SessionId> sessionIds,
      Options options,
      ClientMetrics meters) {
    this(
        store,
        new ClientRuntime(
            ticker,
            timer,
            new ClientRuntime.Pools(
                callbacks, callbacks, task -> timer.schedule(Duration.ZERO, task)),
            task -> timer.schedule(Duration.ZERO, task),
            store::abort),
        sessionIds,
        options,
        meters);
  }

  private ClientDriver(
      LeaseStore store,
      ClientRuntime runtime,
      Supplier<SessionId> sessionIds,
      Options options,
      ClientMetrics meters) {
    this(
        new LocalTransport(store, runtime, options.requestTimeout()),
        runtime,
        sessionIds,
        options,
        meters);
  }

  public ClientDriver(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> sessionIds,
      Options options,
      ClientMetrics meters) {
    this.runtime = runtime;
    this.node =
        new LeaseClient(
            transport,
            runtime,
            sessionIds,
            new ClientSettings(
                options.margin(),
                options.requestTimeout(),
                options.sessionTtl(),
                options.closeTimeout(),
                CALLS_MAX,
                1,
                options.batchSize()),
            meters);
  }

  /** Returns a handle. */
  public Lease lease(LeaseSettings settings) {
    if (settings == null) {
      throw new InvalidLeaseArgumentException("settings", "must not be null");
    }
    return node.lease(settings);
  }

  /** Returns the view for observers and operators. */
  public LeaseInspector inspector() {
    return node.inspector();
  }

  /** Begins to shut down. */
  public CompletableFuture<Boolean> close() {
    return close(true);
  }

  /** Begins to shut down, and either releases all leases or leaves them to expire. */
  public CompletableFuture<Boolean> close(boolean release) {
    return node.close(release);
  }

  /** Returns the releases that the close could not commit. */
  public List<Batch> unfinishedBatches() {
    return node.unfinishedBatches();
  }

  /** Ends all holds immediately, as the suspend detector does. */
  public void distrustClock() {
    node.distrustClock("the clock stopped");
  }

  /** Returns whether the session is open. */
  public boolean hasSession() {
    return node.session().current() != null;
  }

  /** Returns whether no lease is held, awaited or being acquired. */
  public boolean isIdle() {
    return node.grants().all().isEmpty() && node.session().schedule().isIdle();
  }

  /** Returns the grants that this node currently considers valid. */
  public List<ValidGrant> validGrants() {
    List<ValidGrant> validGrants = new ArrayList<>();
    for (Grant grant : node.grants().all()) {
      if (grant.isAliveAt(runtime.nowNanos())) {
        validGrants.add(
            new ValidGrant(grant.holder().name(), grant.holder().owner(), grant.token()));
      }
    }
    return validGrants;
  }

  /** Returns the session, while there is one. */
  public Optional<SessionId> session() {
    return Optional.ofNullable(node.session().current()).map(LiveSession::id);
  }

  /** Returns when the session's last acknowledged batch was first sent. */
  public long renewedNanos() {
    return Optional.ofNullable(node.session().current()).orElseThrow().renewedNanos();
  }

  /** Runs the garbage collector, and returns the number of entries left in the lease registry. */
  public int registrySizeAfterGc() {
    System.gc();
    int[] count = {0};
    node.registry().forEach(_ -> count[0]++);
    return count[0];
  }

  public List<?> grants() {
    return node.grants().all();
  }

  public long renewalIntervalNanos() {
    return node.session().schedule().intervalNanos();
  }

  public LeaseClient node() {
    return node;
  }

  /** A grant that the client considers valid. */
  public record ValidGrant(String name, String owner, long token) {}
}
