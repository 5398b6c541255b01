package io.leasehold.store.workaround;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;

/**
 * What sends a leader's log to its followers: Ratis' appenders, with what they lack. Safe for many
 * threads.
 *
 * <p>Ratis tells how far the log is committed with the next entries or the next heartbeat. In an
 * idle cluster that is half an election timeout later, and for so long a waiter there would not
 * hear that its turn has come, nor a holder that its hold has ended. Here the leader sends a
 * heartbeat when it is asked to.
 *
 * <p>An appender that cannot read the log Ratis starts again for ever, and tells nobody.
 */
public final class LogAppenders {

  private static final String KEY = LogAppenders.class.getName();

  private final Set<Appender> appenders = ConcurrentHashMap.newKeySet();
  private final UnreadableLog unreadable;
  private final Consumer<Throwable> fatal;

  /**
   * @param fatal receives failures that restarting an appender does not repair
   */
  public LogAppenders(UnreadableLog unreadable, Consumer<Throwable> fatal) {
    this.fatal = fatal;
    this.unreadable = unreadable;
  }

  /** Has a server with these made so that it can be asked. */
  public void addTo(RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, new Rpc());
    parameters.put(KEY, this, LogAppenders.class);
  }

  /** Tells all followers what is committed; without effect where this server does not lead. */
  public void tellCommit() {
    appenders.forEach(Appender::tell);
  }

  /** Ratis over gRPC, as it comes, but for appenders that are remembered while they run. */
  static final class Rpc implements RpcType {

    @Override
    public String name() {
      return Rpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      LogAppenders all = parameters.getNonNull(KEY, LogAppenders.class);
      return new GrpcFactory(parameters) {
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

    private volatile boolean toBeTold;

    Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      super(server, state, follower);
    }

    @Override
    public void run() throws IOException {
      try {
        super.run();
      } catch (RaftLogIOException e) {
        if (e.getCause() != null) { // without one no file was read: the entry is purged
          unreadable.readFailed(e);
        }
        throw e;
      } catch (IllegalStateException e) {
        if (isFromDeadTimer(e)) {
          fatal.accept(e);
        }
        throw e;
      } catch (Error e) {
        fatal.accept(e);
        throw e;
      }
    }

    /** Ratis' JVM-wide request timers reject all tasks once their thread has died. */
    private static boolean isFromDeadTimer(IllegalStateException e) {
      StackTraceElement[] frames = e.getStackTrace();
      return frames.length > 0 && frames[0].getClassName().equals("java.util.Timer");
    }

    void tell() {
      toBeTold = true;
      notifyLogAppender();
    }

    /** While entries are on their way to a follower, a heartbeat cannot say what is committed. */
    @Override
    public boolean shouldSendAppendEntries() {
      if (toBeTold && !hasPendingDataRequests()) {
        toBeTold = false;
        triggerHeartbeat();
      }
      return super.shouldSendAppendEntries();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
      appenders.remove(this);
      return super.stopAsync();
    }
  }
}
