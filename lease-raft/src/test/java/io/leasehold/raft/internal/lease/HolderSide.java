package io.leasehold.raft.internal.lease;

import io.leasehold.InvalidLeaseArgumentException;
import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.ClientSettings;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.transport.LocalTransport;
import io.leasehold.raft.internal.transport.Transport;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.store.LeaseStore;
import io.leasehold.store.core.SessionId;
import io.leasehold.time.Ticker;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The holder's side of one node as it is, wired to a simulated world instead of a real one. */
public final class HolderSide {

  /** The margin that covers clocks whose rates are 11 % off real time. */
  public static final double MARGIN = 0.2;

  /** How long a call may go unanswered. */
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** How long the store remembers a silent session. */
  public static final Duration SESSION_TTL = Duration.ofSeconds(30);

  /** How long a shutdown waits. */
  public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  /** How many calls may wait to be sent. */
  public static final int CALLS_MAX = 1_000;

  private final ClientRuntime runtime;
  private final LeaseClient node;

  /**
   * How patient a holder's side is.
   *
   * @param margin the part of a ttl that a holder gives up early
   * @param requestTimeout how long a call may go unanswered
   * @param sessionTtl how long the store remembers a silent session
   * @param closeTimeout how long a shutdown waits
   * @param batchSize the most commands in a batch and rows in a page
   */
  public record Patience(
      double margin,
      Duration requestTimeout,
      Duration sessionTtl,
      Duration closeTimeout,
      int batchSize) {

    /** As in production, but for the shorter timeouts. */
    public static final Patience USUAL =
        new Patience(MARGIN, REQUEST_TIMEOUT, SESSION_TTL, CLOSE_TIMEOUT);

    /** Uses the production batch size. */
    public Patience(
        double margin, Duration requestTimeout, Duration sessionTtl, Duration closeTimeout) {
      this(margin, requestTimeout, sessionTtl, closeTimeout, ClientSettings.BATCH_SIZE);
    }

    /** Returns a copy with another batch size. */
    public Patience withBatchSize(int size) {
      return new Patience(margin, requestTimeout, sessionTtl, closeTimeout, size);
    }
  }

  /** Opens a session as soon as the store can be reached. */
  public HolderSide(
      LeaseStore store,
      Ticker ticker,
      Timer timer,
      Executor callbacks,
      Supplier<SessionId> sessionIds,
      Patience patience) {
    this(store, ticker, timer, callbacks, sessionIds, patience, ClientMetrics.NONE);
  }

  public HolderSide(
      LeaseStore store,
      Ticker ticker,
      Timer timer,
      Executor callbacks,
      Supplier<SessionId> sessionIds,
      Patience patience,
      ClientMetrics meters) {
    this(
        new LocalTransport(store),
        new ClientRuntime(
            ticker, timer, callbacks, task -> timer.schedule(Duration.ZERO, task), store::abort),
        sessionIds,
        patience,
        meters);
  }

  public HolderSide(
      Transport transport,
      ClientRuntime runtime,
      Supplier<SessionId> sessionIds,
      Patience patience,
      ClientMetrics meters) {
    this.runtime = runtime;
    this.node =
        new LeaseClient(
            transport,
            runtime,
            sessionIds,
            new ClientSettings(
                patience.margin(),
                patience.requestTimeout(),
                patience.sessionTtl(),
                patience.closeTimeout(),
                CALLS_MAX,
                patience.batchSize()),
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

  /** Ends all holds at once, as the watch over the clocks does. */
  public void distrustClock() {
    node.distrustClock("the clock stood still");
  }

  /** Returns whether the session is open. */
  public boolean hasSession() {
    return node.session().current() != null;
  }

  /** Returns whether nothing is held, awaited or under way. */
  public boolean isIdle() {
    return node.grants().all().isEmpty() && node.session().schedule().isIdle();
  }

  /** Returns what this node believes to hold at this moment. */
  public List<Believed> believed() {
    List<Believed> believed = new ArrayList<>();
    for (Grant grant : node.grants().all()) {
      if (grant.isAliveAt(runtime.nowNanos())) {
        believed.add(new Believed(grant.holder().name(), grant.holder().owner(), grant.token()));
      }
    }
    return believed;
  }

  /** Returns the session, while there is one. */
  public Optional<SessionId> session() {
    return Optional.ofNullable(node.session().current()).map(LiveSession::id);
  }

  /** Returns when the session's last acknowledged batch was first handed over. */
  public long renewedNanos() {
    return Optional.ofNullable(node.session().current()).orElseThrow().renewedNanos();
  }

  /** Returns how many claimants are remembered once the collector has found those in no use. */
  public int rememberedClaimants() {
    System.gc();
    int[] remembered = {0};
    node.registry().forEach(holder -> remembered[0]++);
    return remembered[0];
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

  /**
   * One hold that is alive.
   *
   * @param name which lease
   * @param owner for whom
   * @param token which hold
   */
  public record Believed(String name, String owner, long token) {}
}
