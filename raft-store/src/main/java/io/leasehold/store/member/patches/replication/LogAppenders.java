package io.leasehold.store.member.patches.replication;

import io.leasehold.internal.concurrent.Threads;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.patches.OutgoingTlsFactory;
import io.leasehold.store.member.patches.RatisInternals;
import io.leasehold.store.member.patches.files.UnreadableLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Extends Ratis' log appenders. Thread-safe.
 *
 * <p>Ratis sends the commit index only with the next append or heartbeat. In an idle cluster,
 * reads, watches, waiters and holders on followers would wait up to half an election timeout. These
 * appenders send a heartbeat on demand. They wake only if there is something to send, and do not
 * sleep between sends, except as {@link AppendPacing} decides.
 *
 * <p>Heartbeats keep their interval on a distant or congested link, and during a {@link
 * SnapshotSender snapshot transfer}.
 *
 * <p>They also resend an entry whose acknowledgement was lost, survive failures while a peer joins,
 * and report log read errors, on which Ratis would restart an appender indefinitely.
 */
public final class LogAppenders {

  private static final QueuedLogger LOG = QueuedLogger.of(LogAppenders.class);

  private static final String KEY = LogAppenders.class.getName();
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  private final Set<Appender> appenders = ConcurrentHashMap.newKeySet();
  private final AppendPacing pacing = new AppendPacing(System::nanoTime);
  private final UnreadableLog unreadable;
  private final PeerTimers timers;
  private final Supplier<Duration> syncTime;
  private final Function<RaftPeer, String> targets;
  private final OutgoingRequests outgoing;
  private final Consumer<Throwable> fatal;

  /**
   * @param syncTime gives the usual time of the log syncs that a commit waits for
   * @param targets gives the gRPC target for a peer's address
   * @param fatal receives failures that restarting an appender does not repair
   */
  public LogAppenders(
      UnreadableLog unreadable,
      PeerTimers timers,
      Supplier<Duration> syncTime,
      Function<RaftPeer, String> targets,
      OutgoingRequests outgoing,
      Consumer<Throwable> fatal) {
    this.outgoing = outgoing;
    this.timers = timers;
    this.syncTime = syncTime;
    this.targets = targets;
    this.fatal = fatal;
    this.unreadable = unreadable;
  }

  public void addTo(RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, new Rpc());
    parameters.put(KEY, this, LogAppenders.class);
  }

  /** Whether an appender for this peer is running. */
  public boolean replicatesTo(RaftPeerId peer) {
    return appenders.stream()
        .anyMatch(each -> each.getFollowerId().equals(peer) && each.isRunning());
  }

  /** Tries to start the appenders that got no thread, and returns whether there were any. */
  public boolean resume() {
    boolean any = false;
    for (Appender appender : appenders) {
      any |= appender.starting.resume();
    }
    return any;
  }

  /** Whether a snapshot transfer to this peer is in progress. */
  public boolean sendsSnapshotTo(RaftPeerId peer) {
    return appenders.stream()
        .anyMatch(each -> each.getFollowerId().equals(peer) && each.snapshots.isSending());
  }

  /** Whether this server is a leader with followers. */
  public boolean hasFollowers() {
    return !appenders.isEmpty();
  }

  /**
   * Tells the followers that may be waiting for an entry that it is committed, and the rest soon.
   */
  public void tellCommit(long index, Predicate<RaftPeerId> waiting) {
    pacing.followerAwaited(
        appenders.stream().map(Appender::getFollowerId).allMatch(waiting), syncTime.get());
    for (Appender appender : appenders) {
      if (waiting.test(appender.getFollowerId())) {
        appender.tell(index);
      } else {
        appender.tellSoon(index);
      }
    }
  }

  /** Like {@link #tellCommit}, but waits briefly for an append that would do the same. */
  public void tellCommitSoon(long index) {
    appenders.forEach(appender -> appender.tellSoon(index));
  }

  /** Tells all followers that an entry is committed, unless they have been told. */
  public void tellCommitOnRequest(long index) {
    appenders.forEach(appender -> appender.tell(index));
  }

  /** Ratis' gRPC transport with the custom appenders. */
  static final class Rpc implements RpcType {

    @Override
    public String name() {
      return Rpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      LogAppenders all = parameters.getNonNull(KEY, LogAppenders.class);
      return new OutgoingTlsFactory(parameters) {
        @Override
        public LogAppender newLogAppender(
            RaftServer.Division server, LeaderState state, FollowerInfo follower) {
          Appender appender = all.new Appender(server, state, follower);
          all.appenders.add(appender);
          return appender;
        }
      };
    }
  }

  private final class Appender extends GrpcLogAppender {

    // Uses System.nanoTime instead of a Ticker, because Ratis' appenders run on real time.
    private final CommitNotice notice = new CommitNotice(System.nanoTime());
    private final AwaitForSignal signal = new LatchedSignal(this);
    private final AppendPacing.Follower pace = pacing.add();
    private final FollowerMembership membership = new FollowerMembership(this);
    private final ConflictSearch conflicts = new ConflictSearch(System::nanoTime);
    private final AppenderStart starting = new AppenderStart();
    private final SnapshotSender snapshots =
        new SnapshotSender(this, super::shouldInstallSnapshot, outgoing, System::nanoTime);

    Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      super(server, state, follower);
      membership.restarted();
    }

    /**
     * Ratis restarts only the appenders of members. It drops that of a joining peer, and then takes
     * the peer as caught up.
     */
    @Override
    public void run() throws IOException {
      // An earlier attempt to add this peer may have used another address.
      if (!membership.isMember()
          && RatisInternals.redirect(
              getServer(), getFollowerId(), targets.apply(getFollower().getPeer()))) {
        RatisInternals.dropConnection(getServer(), getFollowerId());
      }
      for (boolean first = true; ; first = false) {
        try {
          replicate();
          return;
        } catch (IOException | RuntimeException e) {
          if (membership.isMember() || !isRunning()) {
            throw e;
          }
          if (first) {
            LogAppenders.LOG.warn(
                "Replication to the joining peer {} failed; retrying", getFollowerId(), e);
          }
          RatisInternals.clearBuffer(this);
          LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
      }
    }

    private void replicate() throws IOException {
      try {
        super.run();
      } catch (RaftLogIOException e) {
        if (e.getCause() != null) { // no cause means that the entry was purged
          unreadable.readFailed(e);
        }
        throw e;
      } catch (IllegalStateException e) {
        if (isFromDeadTimer(e)) {
          fatal.accept(e);
        }
        throw e;
      } catch (Error e) {
        if (Threads.isShortage(e)) {
          throw new IOException("cannot start a thread; check the process's thread limit", e);
        }
        fatal.accept(e);
        throw e;
      } finally {
        snapshots.cancel();
      }
    }

    /** Ratis calls this before each append. It must not send the snapshot itself. */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
      snapshots.advance();
      return null;
    }

    /**
     * Ratis may append without the previous entry once it has purged that. The follower rejects
     * such an append unless its snapshot ends at that entry.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
      long next = getFollower().getNextIndex();
      return super.shouldInstallSnapshot(hasSnapshot)
          || (next > RaftLog.LEAST_VALID_LOG_INDEX
              && next == getRaftLog().getStartIndex()
              && next < getRaftLog().getNextIndex()
              && getPrevious(next) == null);
    }

    private boolean canSendEntries() {
      boolean probing =
          conflicts.isActive(getFollower().getMatchIndex())
              && (super.hasPendingDataRequests()
                  || conflicts.awaitsResponse(getFollower().getNextIndex()));
      return !probing && !snapshots.isActive() && RatisInternals.canSendEntries(this);
    }

    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
      return conflicts.nextIndex(
          requestFirstIndex,
          super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex),
          getFollower().getMatchIndex(),
          getRaftLog().getStartIndex());
    }

    /** While this holds, heartbeats name no previous entry, which the follower may still lack. */
    @Override
    public boolean hasPendingDataRequests() {
      return super.hasPendingDataRequests() || !canSendEntries();
    }

    /**
     * Ratis counts the heartbeat interval from the last response, which adds a round trip to it.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
      long timeoutMillis = getServer().properties().minRpcTimeoutMs();
      long sinceRequestMillis =
          getFollower().getLastRpcResponseTime().elapsedTimeMs() + timers.roundTrip().toMillis();
      long sinceHeartbeatMillis = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
      return Math.min(
          super.getHeartbeatWaitTimeMs(),
          Math.max(
              timeoutMillis / 2 - sinceRequestMillis, timeoutMillis / 4 - sinceHeartbeatMillis));
    }

    /** Ratis' JVM-wide request timers reject all tasks once their thread has died. */
    private static boolean isFromDeadTimer(IllegalStateException e) {
      StackTraceElement[] frames = e.getStackTrace();
      return frames.length > 0 && frames[0].getClassName().equals("java.util.Timer");
    }

    void tell(long index) {
      notice.requestNow(index);
      notifyLogAppender();
    }

    void tellSoon(long index) {
      if (notice.requestSoon(index, System.nanoTime())) {
        signal.signal();
      }
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
      return signal;
    }

    /** Ratis also calls this for each response and each change of any member's commit index. */
    @Override
    public void notifyLogAppender() {
      if (recordAcknowledgement() || hasWork() || snapshots.isActive()) {
        signal.signal();
      }
    }

    /** Returns whether pacing starts. It never does during a membership change. */
    private boolean recordAcknowledgement() {
      long index = getFollower().getMatchIndex();
      if (index <= pace.acknowledged()) {
        return false;
      }
      RaftConfiguration members = getServer().getRaftConf();
      int needed =
          members.getCurrentPeers().size() / 2 + (getRaftLog().getFlushIndex() >= index ? 0 : 1);
      return pace.acknowledge(
          index,
          members.getPeer(getFollowerId()) != null,
          members.getPreviousPeers().isEmpty() ? needed : Integer.MAX_VALUE);
    }

    @Override
    public boolean hasAppendEntries() {
      return pacingNanos() == 0 && super.hasAppendEntries() && canSendEntries();
    }

    /** A follower that may be waiting for a commit gets its entries immediately. */
    private long pacingNanos() {
      return notice.isUrgent() ? 0 : pace.delayNanos();
    }

    /** A heartbeat cannot advance the commit index past entries that are unsent or in flight. */
    private boolean canTellCommit() {
      return !hasPendingDataRequests() && !super.hasAppendEntries();
    }

    private boolean hasWork() {
      try {
        return super.shouldSendAppendEntries()
            || (notice.isDue(System.nanoTime()) && canTellCommit());
      } catch (IllegalStateException logClosed) {
        return true;
      }
    }

    @Override
    public long getWaitTimeMs() {
      if (snapshots.isActive()) {
        return getHeartbeatWaitTimeMs(); // Each response to a chunk ends the wait.
      }
      // gRPC does not notify Ratis when a full stream has room again.
      long pollNanos = super.hasAppendEntries() && !canSendEntries() ? 0 : Long.MAX_VALUE;
      // Read the delays before calling the superclass. If a delay ends in between, the superclass
      // sees the pending work and does not wait.
      long pacedNanos = pacingNanos();
      long delayNanos =
          Math.min(pacedNanos > 0 ? pacedNanos : pollNanos, notice.waitNanos(System.nanoTime()));
      return Math.min(TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1, super.getWaitTimeMs());
    }

    /** Disables the pause between two sends, which would add to the commit time. */
    @Override
    protected TimeDuration getRemainingWaitTime() {
      return TimeDuration.ZERO;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
        long callId, boolean heartbeat) throws RaftLogIOException {
      membership.check();
      boolean held = !canSendEntries();
      if (!heartbeat && (held || pacingNanos() > 0) && getHeartbeatWaitTimeMs() > 0) {
        return null;
      }
      if (!heartbeat && getHeartbeatWaitTimeMs() <= 0) {
        resendIfUnacknowledged();
      }
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || held);
      if (request == null) {
        return null;
      }
      if (request.getEntriesCount() > 0) {
        pace.entriesSent();
      }
      notice.sent(Math.min(request.getLeaderCommit(), AtomicAppends.lastEntry(request)));
      return outgoing.prepare(request);
    }

    /**
     * Ratis learns a follower's match index only from responses to entries. If the last one is lost
     * with its connection, nothing commits until the next entry. A new leader accepts none before
     * it has committed its first, and would keep the cluster unavailable indefinitely.
     */
    private void resendIfUnacknowledged() {
      long last = getRaftLog().getNextIndex() - 1;
      if (!hasPendingDataRequests()
          && getFollower().getNextIndex() > last
          && getFollower().getMatchIndex() < last
          && getRaftLog().getLastCommittedIndex() < last) {
        getFollower().setNextIndex(last);
      }
    }

    @Override
    public boolean shouldSendAppendEntries() {
      if (canTellCommit() && notice.take(System.nanoTime())) {
        triggerHeartbeat();
      }
      return snapshots.isActive() || super.shouldSendAppendEntries();
    }

    @Override
    public void start() {
      starting.start(this, super::start);
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
      appenders.remove(this);
      pacing.remove(pace);
      return starting.stop(super::stopAsync);
    }
  }
}
