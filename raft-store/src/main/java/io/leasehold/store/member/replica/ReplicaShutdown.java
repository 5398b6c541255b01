package io.leasehold.store.member.replica;

import io.leasehold.Subscription;
import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.membership.Membership;
import io.leasehold.store.member.membership.Successors;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.ServerClosing;
import io.leasehold.store.member.patches.ServerStart;
import io.leasehold.store.member.peers.Roster;
import io.leasehold.store.member.ratis.FatalErrorHandler;
import io.leasehold.store.member.ratis.LeaseStateMachine;
import io.leasehold.store.member.ratis.LocalServer;
import io.leasehold.store.member.ratis.ProposalThread;
import io.leasehold.store.member.storage.DataDirectory;
import io.leasehold.store.member.storage.SnapshotTaker;
import io.leasehold.store.tls.MemberTls;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;

/** Stops a replica, either on request or after a fatal error. Thread-safe. */
final class ReplicaShutdown {

  private static final QueuedLogger LOG = QueuedLogger.of(ReplicaShutdown.class);

  /** How long an unresponsive member can delay the close. */
  private static final Duration ANNOUNCEMENT_LIMIT = Duration.ofSeconds(1);

  private final StoreConfig config;
  private final DataDirectory directory;
  private final Supervisor supervisor;
  private final NodeTimer timer;
  private final NodeTimer disk;
  private final NodeTimer expiryScans;
  private final ProposalThread proposals;
  private final LocalServer local;
  private final LeaseStateMachine stateMachine;
  private final Roster roster;
  private final Successors successors;
  private final Membership membership;
  private final ReplicaReads reads;
  private final WatchHub watchers;
  private final SnapshotTaker snapshots;
  private final Optional<MemberTls> tls;
  private final Subscription meters;
  private final RaftServer server;
  private final Subscription ratisGlobals;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Object closingLock = new Object();
  private boolean serverClosed;

  ReplicaShutdown(
      StoreConfig config,
      DataDirectory directory,
      Supervisor supervisor,
      NodeTimer timer,
      NodeTimer disk,
      NodeTimer expiryScans,
      ProposalThread proposals,
      LocalServer local,
      LeaseStateMachine stateMachine,
      Roster roster,
      Successors successors,
      Membership membership,
      ReplicaReads reads,
      WatchHub watchers,
      SnapshotTaker snapshots,
      Optional<MemberTls> tls,
      Subscription meters,
      RaftServer server,
      Subscription ratisGlobals) {
    this.config = config;
    this.directory = directory;
    this.supervisor = supervisor;
    this.timer = timer;
    this.disk = disk;
    this.expiryScans = expiryScans;
    this.proposals = proposals;
    this.local = local;
    this.stateMachine = stateMachine;
    this.roster = roster;
    this.successors = successors;
    this.membership = membership;
    this.reads = reads;
    this.watchers = watchers;
    this.snapshots = snapshots;
    this.tls = tls;
    this.meters = meters;
    this.server = server;
    this.ratisGlobals = ratisGlobals;
  }

  /** Runs on the supervisor's thread, which retries if this throws. Needs no other thread. */
  void stopAborted(String why, Throwable cause) {
    FatalErrorHandler errors = stateMachine.fatalErrors();
    errors.abort(why, cause);
    // Stop even if the error was already known, because an earlier stop may have failed.
    if (stopped.compareAndSet(false, true)) {
      try {
        stopServing(errors.reason().orElse(why));
        stopServer();
      } catch (Error e) {
        stopped.set(false);
        throw e;
      }
    }
  }

  /**
   * Stops the server permanently: a member that cannot write its log, vote or table must not lead,
   * vote or acknowledge. The data directory stays locked until {@link #close}.
   */
  void stop(String why) {
    if (!stopped.compareAndSet(false, true)) {
      return;
    }
    try {
      stopServing(why);
      Threads.daemon("leasehold-" + config.nodeId() + "-stop", this::stopServer).start();
    } catch (Error e) {
      stopped.set(false);
      supervisor.abort(e); // the supervisor retries the stop
    }
  }

  private void stopServing(String why) {
    LOG.error("node {} stops serving: {}", config.nodeId(), why);
    reads.close(why);
    watchers.stopped(why);
  }

  private void stopServer() {
    new ServerClosing("leasehold-" + config.nodeId() + "-stop", this::closeServer).run();
    supervisor.close();
    roster.close();
  }

  /** Transfers leadership if possible and releases everything. Call it once. */
  void close() {
    supervisor.close();
    try {
      if (!config.closeTimeout().isZero() && local.isBound() && !stopped.get()) {
        leave();
      }
    } finally {
      new ServerClosing("leasehold-" + config.nodeId() + "-close", this::closeAll).run();
      meters.close();
      ratisGlobals.close();
    }
  }

  /** Announces the stop while leadership is transferred, so that both fit in the close timeout. */
  private void leave() {
    Duration limit = Collections.min(List.of(ANNOUNCEMENT_LIMIT, config.closeTimeout()));
    CompletableFuture<Void> announced = membership.polls().announceStop(limit);
    boolean led = local.lead().isPresent();
    if (led) {
      yieldLeadership();
    }
    try {
      announced.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      LOG.debug("node {}: the stop was not announced to all members", config.nodeId());
    }
    if (!led) {
      // A silent leader prolongs that wait, and this node can be elected meanwhile.
      yieldLeadership();
    }
  }

  private void yieldLeadership() {
    Duration limit = config.closeTimeout();
    Set<String> candidates =
        local
            .lead()
            .map(lead -> lead.responsiveVoters(config.electionTimeoutMax()))
            .orElse(Set.of());
    try {
      // This node keeps serving while it waits for a successor.
      boolean done =
          successors
              .await(candidates, limit.dividedBy(2))
              .thenComposeAsync(able -> local.yieldLeadership(able, limit), timer)
              .get(limit.toMillis(), TimeUnit.MILLISECONDS);
      LOG.debug("node {}: leadership transferred: {}", config.nodeId(), done);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      LOG.info("node {}: leadership was not transferred before the close timeout", config.nodeId());
    }
  }

  /** A concurrent second call waits for the first. */
  private void closeServer() {
    synchronized (closingLock) {
      if (serverClosed) {
        return;
      }
      serverClosed = true;
      proposals.stop();
      membership.close();
      snapshots.stop();
      try {
        // Close the server before the remaining steps, so that this node stops leading.
        ServerClosing.close(server, local);
        if (local.isBound()) {
          RatisInternals.awaitClosed(local.division(), Duration.ofSeconds(4));
          directory.keepTerm(local.term());
        }
      } catch (IOException | RuntimeException | Error e) {
        LOG.warn("the Raft server of node {} did not close cleanly", config.nodeId(), e);
      }
      local.endStrays();
      if (!local.isBound() && directory.identity().hasGroup()) {
        ServerStart.releaseRemains(
            RaftGroupMemberId.valueOf(server.getId(), directory.identity().groupId()));
      }
      snapshots.close();
    }
  }

  /** Ratis closes the table only if the server has started. */
  private void closeTable() {
    try {
      stateMachine.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("the table of node {} did not close cleanly", config.nodeId(), e);
    }
  }

  private void closeAll() {
    closeServer();
    closeTable();
    reads.close("the node is closed");
    roster.close();
    timer.close();
    disk.close();
    expiryScans.close();
    proposals.close();
    tls.ifPresent(MemberTls::close);
    directory.close();
    LOG.info("node {} closed", config.nodeId());
  }
}
