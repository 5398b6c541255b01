package io.leasehold.store.member.patches.replication;

import io.leasehold.store.member.patches.files.ConfigurationHistory;
import java.util.EnumSet;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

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

  private static final String APPEND =
      RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

  private final Server server;

  public AtomicAppends(Server server) {
    this.server = server;
  }

  /** The local Raft server. */
  public interface Server extends AtomicInstalls.Server {

    /** Whether the request conflicts with the log and would truncate it. */
    boolean isCutBy(AppendEntriesRequestProto request);

    /** Runs Ratis' processing of a request; see {@link ConfigurationHistory#replacingFrom}. */
    void appending(AppendEntriesRequestProto request, Runnable process);

    long flushedIndex();
  }

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    return builder.intercept(this).intercept(new AtomicInstalls(server));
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

  /** A leader's stream of appends. */
  private final class Appends<Q, R> extends LeaderStream<Q, R> {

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
          if (request.getEntriesCount() == 0) {
            super.onMessage(cast(request));
          } else if (!server.isBound()) {
            fail("this member has no group yet", request.getServerRequest().getCallId());
          } else if (!append(request, () -> super.onMessage(cast(request)))) {
            fail("this member is not a follower", request.getServerRequest().getCallId());
          }
        }
      };
    }

    private boolean append(AppendEntriesRequestProto request, Runnable append) {
      long leaderTerm = request.getLeaderTerm();
      if (!server.isSettledFor(leaderTerm)) {
        AppendEntriesRequestProto follow = request.toBuilder().clearEntries().build();
        if (!server.await(server.append(committing(RaftLog.INVALID_LOG_INDEX, follow)))) {
          return false;
        }
      }
      synchronized (server.lock()) {
        if (!server.isSettledFor(leaderTerm)
            || (server.isCutBy(request) && !server.await(server.append(request)))) {
          return false;
        }
        server.appending(request, append);
        return true;
      }
    }

    @Override
    public void sendMessage(R message) {
      if (message instanceof AppendEntriesReplyProto reply
          && reply.getResult() == AppendResult.SUCCESS
          && !reply.getIsHearbeat()
          && reply.getMatchIndex() > server.flushedIndex()) {
        fail(
            "entry " + reply.getMatchIndex() + " is not on disk yet",
            reply.getServerReply().getCallId());
      } else {
        super.sendMessage(message);
      }
    }
  }
}
