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
 * Extends Ratis' log appenders. Thread-safe.
 *
 * <p>Ratis sends the commit index only with the next append or heartbeat. In an idle cluster,
 * waiters and holders on followers would learn of grants and losses half an election timeout late.
 * These appenders send a heartbeat on demand.
 *
 * <p>They also report log read errors, on which Ratis would restart an appender indefinitely.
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

  public void addTo(RaftProperties properties, Parameters parameters) {
    RaftConfigKeys.Rpc.setType(properties, new Rpc());
    parameters.put(KEY, this, LogAppenders.class);
  }

  /** Sends the commit index to all followers; no effect unless this server is the leader. */
  public void tellCommit() {
    appenders.forEach(Appender::tell);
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

    /** A heartbeat cannot advance the commit index while appends are in flight. */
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
