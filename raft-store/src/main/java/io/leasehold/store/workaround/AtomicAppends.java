package io.leasehold.store.workaround;

import java.io.IOException;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes AppendEntries atomic, as Raft requires (the Raft paper, figure 2). Thread-safe.
 *
 * <p>Ratis checks the leader's term under its lock, releases the lock, waits for its own election
 * to end and then appends. In between, this member may vote in a later term, so the old leader
 * commits entries that the new one lacks; or it may become the leader and have committed entries
 * truncated. This class first sends the request without entries, which may block and makes the
 * member a follower. It then appends under the lock that guards terms and roles.
 *
 * <p>Ratis acknowledges a retransmitted entry even before it is flushed. Such a response is
 * dropped, and the leader retries. The flush index is unreliable while a truncation is pending, so
 * truncation runs as a separate, unanswered request under the lock. Until it is durable, the member
 * does not append, vote or campaign, however long that takes.
 *
 * <p>The commit index is capped at the request's last entry. Without a previous entry, Ratis would
 * commit one entry too many, whichever leader wrote it.
 */
public final class AtomicAppends implements GrpcServices.Customizer, ServerInterceptor {

  private static final Logger LOG = LoggerFactory.getLogger(AtomicAppends.class);
  private static final String APPEND =
      RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

  private static final long POLL_MILLIS = 100;

  private final Server server;

  public AtomicAppends(Server server) {
    this.server = server;
  }

  /** The local Raft server. */
  public interface Server {

    /** Whether the server has a group; until then it appends nothing. */
    boolean isBound();

    /** Returns the monitor under which terms and roles change. */
    Object lock();

    /** Whether it has neither failed nor been closed. */
    boolean isAlive();

    /** Whether an append of this term would be rejected or leave the role and term unchanged. */
    boolean isSettledFor(long leaderTerm);

    /** Whether the request conflicts with the log and would truncate it. */
    boolean isCutBy(AppendEntriesRequestProto request);

    /** See {@link RepeatedAppends#keepingConfigurations}. */
    void keepingConfigurations(long lastIndex, Runnable append);

    /** Processes a request; completes when it is flushed or has failed. */
    CompletableFuture<?> append(AppendEntriesRequestProto request);

    long flushedIndex();
  }

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    return builder.intercept(this);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(APPEND)) {
      return next.startCall(call, headers);
    }
    Appends<Q, R> appends = new Appends<>(call);
    return appends.of(next.startCall(appends, headers));
  }

  private static AppendEntriesRequestProto committing(
      long upTo, AppendEntriesRequestProto request) {
    return request.getLeaderCommit() <= upTo
        ? request
        : request.toBuilder().setLeaderCommit(upTo).build();
  }

  /** Returns the last index that a request covers. */
  static long lastEntry(AppendEntriesRequestProto request) {
    int count = request.getEntriesCount();
    if (count > 0) {
      return request.getEntries(count - 1).getIndex();
    }
    return request.hasPreviousLog()
        ? request.getPreviousLog().getIndex()
        : RaftLog.INVALID_LOG_INDEX;
  }

  /** Waits for success or a failure that Ratis will report; false if stopped or interrupted. */
  private boolean await(CompletableFuture<?> done) {
    while (server.isAlive()) {
      try {
        done.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        return true;
      } catch (ExecutionException e) {
        return true;
      } catch (TimeoutException e) {
        // The disk may be stalled, or the server closing.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }

  /** A leader's stream of appends. */
  private final class Appends<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private volatile boolean over;

    Appends(ServerCall<Q, R> call) {
      super(call);
    }

    ServerCall.Listener<Q> of(ServerCall.Listener<Q> ratis) {
      return new SimpleForwardingServerCallListener<>(ratis) {
        @Override
        public void onMessage(Q message) {
          if (!(message instanceof AppendEntriesRequestProto received)) {
            super.onMessage(message);
            return;
          }
          AppendEntriesRequestProto request = committing(lastEntry(received), received);
          if (request.getEntriesCount() == 0 || !server.isBound()) {
            super.onMessage(cast(request));
          } else if (!append(request, () -> super.onMessage(cast(request)))) {
            failStream("this member is not a follower", request.getServerRequest().getCallId());
          }
        }
      };
    }

    @SuppressWarnings("unchecked") // Every request of the intercepted method has this type.
    private Q cast(AppendEntriesRequestProto request) {
      return (Q) request;
    }

    private boolean append(AppendEntriesRequestProto request, Runnable append) {
      long leaderTerm = request.getLeaderTerm();
      if (!server.isSettledFor(leaderTerm)) {
        AppendEntriesRequestProto follow = request.toBuilder().clearEntries().build();
        if (!await(server.append(committing(RaftLog.INVALID_LOG_INDEX, follow)))) {
          return false;
        }
      }
      synchronized (server.lock()) {
        if (!server.isSettledFor(leaderTerm)
            || (server.isCutBy(request) && !await(server.append(request)))) {
          return false;
        }
        server.keepingConfigurations(lastEntry(request), append);
        return true;
      }
    }

    @Override
    public void sendMessage(R message) {
      if (over) {
        return;
      }
      if (message instanceof AppendEntriesReplyProto reply
          && reply.getResult() == AppendResult.SUCCESS
          && !reply.getIsHearbeat()
          && reply.getMatchIndex() > server.flushedIndex()) {
        failStream(
            "entry " + reply.getMatchIndex() + " is not on disk yet",
            reply.getServerReply().getCallId());
      } else {
        super.sendMessage(message);
      }
    }

    /** Fails the stream, so that the leader reconnects and retries from this call. */
    private void failStream(String why, long callId) {
      LOG.info("Closing the append stream: {}", why);
      over = true;
      StatusRuntimeException failure = GrpcUtil.wrapException(new IOException(why), callId);
      super.close(failure.getStatus(), failure.getTrailers());
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!over) {
        super.close(status, trailers);
      }
    }
  }
}
