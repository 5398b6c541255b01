package io.leasehold.store.member.patches;

import io.leasehold.store.logging.QueuedLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.DataQueue;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/** Calls that rely on Ratis' implementation rather than its API. Review each on an upgrade. */
public final class RatisInternals {

  private static final QueuedLogger LOG = QueuedLogger.of(RatisInternals.class);

  private RatisInternals() {}

  /** Returns the monitor under which terms and roles change. Raft safety depends on this. */
  public static Object lock(RaftServer.Division division) {
    return division;
  }

  /** Appends on the calling thread, which may hold {@link #lock}. */
  public static CompletableFuture<?> append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
  }

  /** Submits directly; the public entry point would switch to another thread and wait for it. */
  public static CompletableFuture<RaftClientReply> submit(
      RaftServer.Division division, RaftClientRequest request) throws IOException {
    return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
  }

  /**
   * Waits for a server that may be closing itself after a failure, which makes another close return
   * immediately.
   */
  public static void awaitClosed(RaftServer.Division division, Duration limit) {
    try {
      if (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING) {
        var _ =
            ((CountDownLatch) RatisNames.SERVER_CLOSED.get(division))
                .await(limit.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (ReflectiveOperationException e) {
      LOG.debug("Cannot wait for the Raft server to close", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Lets a leader that has lost its quorum campaign like any follower. It often has the newest log,
   * so no other member can win, and its pre-vote cannot depose a successor. Ratis' setting for this
   * wait also makes a leader step down after a pause of that length, so it cannot be zero.
   */
  public static void campaignWithoutPenalty(RaftServer.Division division) {
    try {
      RatisNames.STEP_DOWN_WAIT.set(division, TimeDuration.ZERO);
    } catch (ReflectiveOperationException e) {
      LOG.debug("Cannot remove the wait after a step-down", e);
    }
  }

  /**
   * Ends the election thread that a server leaks if it changes role while closing. Spares the other
   * threads of its group, which callbacks, tasks and the application's own threads can inherit.
   */
  public static void interruptThreads(RaftServer.Division division) {
    ThreadGroup group = division.getThreadGroup();
    Thread[] threads = new Thread[2 * group.activeCount() + 8];
    Arrays.stream(threads, 0, group.enumerate(threads))
        .filter(Daemon.class::isInstance)
        .forEach(Thread::interrupt);
  }

  /** Drops the connections to a peer. The interrupt skips a graceful wait of 3 s for each. */
  public static void dropConnection(RaftServer.Division division, RaftPeerId peer) {
    Thread.currentThread().interrupt();
    try {
      division
          .getRaftServer()
          .getServerRpc()
          .handleException(peer, new IOException("the member is unresponsive"), true);
    } finally {
      var _ = Thread.interrupted();
    }
  }

  /**
   * Makes Ratis open later connections to a peer at an address. It would keep the first that it has
   * seen for an id.
   *
   * @return whether the address has changed
   */
  public static boolean redirect(RaftServer.Division division, RaftPeerId peer, String address) {
    try {
      Object proxies =
          ((RaftServerRpcWithProxy<?, ?>) division.getRaftServer().getServerRpc()).getProxies();
      synchronized (RatisNames.PROXIES_LOCK.get(proxies)) {
        Object entry = ((Map<?, ?>) RatisNames.PROXIES_BY_PEER.get(proxies)).get(peer);
        if (entry == null
            || address.equals(((RaftPeer) RatisNames.PROXY_PEER.get(entry)).getAddress())) {
          return false;
        }
        RatisNames.PROXY_PEER.set(
            entry, RaftPeer.newBuilder().setId(peer).setAddress(address).build());
      }
      return true;
    } catch (ReflectiveOperationException e) {
      LOG.debug("Cannot change the address of {}; the next start will", peer, e);
      return false;
    }
  }

  /** Discards the entries that an appender had collected for a request when it failed. */
  public static void clearBuffer(LogAppenderBase appender) throws IOException {
    try {
      ((DataQueue<?>) RatisNames.APPENDER_BUFFER.get(appender)).clear();
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot reset " + appender, e);
    }
  }

  /**
   * Whether an appender can send entries without blocking. Ratis waits until the stream has room,
   * and sends no heartbeat meanwhile.
   */
  public static boolean canSendEntries(GrpcLogAppender appender) {
    try {
      Object streams = RatisNames.APPENDER_STREAMS.asField().get(appender);
      return streams == null
          || ((CallStreamObserver<?>) RatisNames.ENTRIES_STREAM.get(streams)).isReady();
    } catch (ReflectiveOperationException _) {
      return true; // RatisNames has warned.
    }
  }

  /** Counts a snapshot in the meter that Ratis' own transfer would update. */
  public static void countSentSnapshot(GrpcLogAppender appender) {
    try {
      ((GrpcServerMetrics) RatisNames.APPENDER_METRICS.get(appender)).onInstallSnapshot();
    } catch (ReflectiveOperationException e) {
      LOG.debug("Cannot count a snapshot of {}", appender, e);
    }
  }

  /** Gives a follower the state that a new leader gives to every configured member. */
  public static void markCaughtUp(FollowerInfo follower) {
    try {
      RatisNames.CATCH_UP.invoke(follower);
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.debug("Cannot mark {} as caught up; the next leader will", follower.getName(), e);
    }
  }

  /** Creates a configuration, for which Ratis has no public factory. */
  public static RaftConfiguration configuration(
      List<RaftPeer> voters, List<RaftPeer> listeners, long index) {
    return ServerImplUtils.newRaftConfiguration(voters, listeners, index, List.of(), List.of());
  }
}
