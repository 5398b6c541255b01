package io.leasehold.store.ratis;

import io.leasehold.Subscription;
import io.leasehold.concurrent.Threads;
import io.leasehold.store.guard.MemberTls;
import io.leasehold.store.workaround.ServerClosing;
import io.leasehold.store.workaround.ServerStart;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a replica, either on request or after a fatal error. Thread-safe. */
final class ReplicaShutdown {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaShutdown.class);

  private final ReplicaParts parts;
  private final RaftServer server;
  private final Subscription ratisGlobals;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final Object closingLock = new Object();
  private boolean serverClosed;

  ReplicaShutdown(ReplicaParts parts, RaftServer server, Subscription ratisGlobals) {
    this.parts = parts;
    this.server = server;
    this.ratisGlobals = ratisGlobals;
  }

  void stopAborted(String why, Throwable cause) {
    FatalErrorHandler errors = parts.stateMachine.fatalErrors();
    errors.abort(why, cause);
    errors.reason().ifPresent(this::stop); // an earlier attempt may have failed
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
      LOG.error("node {} stops serving: {}", parts.config.nodeId(), why);
      parts.reads.close(why);
      parts.watchers.stopped(why);
      Threads.daemon("leasehold-" + parts.config.nodeId() + "-stop", this::stopServer).start();
    } catch (Error e) {
      stopped.set(false);
      parts.supervisor.abort(e); // retries
    }
  }

  private void stopServer() {
    new ServerClosing(
            "leasehold-" + parts.config.nodeId() + "-stop", parts.local, this::closeServer)
        .run();
    parts.supervisor.close();
    parts.roster.close();
  }

  /** Transfers leadership if possible and releases everything. Call it once. */
  void close() {
    parts.supervisor.close();
    try {
      yieldLeadership();
    } finally {
      new ServerClosing(
              "leasehold-" + parts.config.nodeId() + "-close", parts.local, this::closeAll)
          .run();
      parts.ratisMeters.close();
      ratisGlobals.close();
    }
  }

  private void yieldLeadership() {
    if (parts.config.closeTimeout().isZero() || !parts.local.isBound() || stopped.get()) {
      return;
    }
    try {
      boolean done =
          parts
              .local
              .yieldLeadership(parts.config.electionTimeoutMax(), parts.config.closeTimeout())
              .get(parts.config.closeTimeout().toMillis(), TimeUnit.MILLISECONDS);
      LOG.debug("node {}: leadership transferred: {}", parts.config.nodeId(), done);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.info(
          "node {}: leadership was not transferred before the close timeout",
          parts.config.nodeId());
    }
  }

  /** A concurrent second call waits for the first. */
  private void closeServer() {
    synchronized (closingLock) {
      if (serverClosed) {
        return;
      }
      serverClosed = true;
      parts.membership.close();
      parts.snapshots.stop();
      try {
        server.close(); // first, so that it stops leading
        if (parts.local.isBound()) {
          parts.directory.keepTerm(parts.local.term());
        }
      } catch (IOException | RuntimeException | Error e) {
        LOG.warn("the Raft server of node {} did not close cleanly", parts.config.nodeId(), e);
      }
      parts.local.endStrays();
      if (!parts.local.isBound() && parts.directory.identity().hasGroup()) {
        ServerStart.releaseRemains(
            RaftGroupMemberId.valueOf(server.getId(), parts.directory.identity().groupId()));
      }
      parts.snapshots.close();
    }
  }

  /** Ratis closes the table only if the server has started. */
  private void closeTable() {
    try {
      parts.stateMachine.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("the table of node {} did not close cleanly", parts.config.nodeId(), e);
    }
  }

  private void closeAll() {
    closeServer();
    closeTable();
    parts.reads.close("the node is closed");
    parts.roster.close();
    parts.timer.close();
    parts.tls.ifPresent(MemberTls::close);
    parts.directory.close();
    LOG.info("node {} closed", parts.config.nodeId());
  }
}
