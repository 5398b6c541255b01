package io.leasehold.store.member.patches.election;

import io.leasehold.store.member.patches.ServerView;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Makes Ratis reject selected pre-votes, and keeps all of them from a leader that is not ready yet.
 * Neither changes a term or vote, so this cannot affect safety.
 *
 * <p>To answer a pre-vote, a leader checks its quorum, and steps down without one. Ratis exempts a
 * new leader for one election timeout, but a cold JVM can use that up before its first append. A
 * leader that really has no quorum still steps down at Ratis' periodic check.
 */
public record PreVoteFilter(ServerView server, Predicate<RequestVoteRequestProto> rejects)
    implements ServerInterceptor {

  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  private static final Status TAKING_OFFICE =
      Status.ABORTED.withDescription(
          "this member has won an election, and answers no pre-vote until it is ready to lead");

  /** Returns whether a pre-vote has failed because its recipient is a new leader. */
  static boolean isFromNewLeader(Throwable failure) {
    return Status.fromThrowable(failure).getCode() == TAKING_OFFICE.getCode();
  }

  private boolean isTakingOffice() {
    return server.isBound()
        && server.division().getInfo().isLeader()
        && !server.division().getInfo().isLeaderReady();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> ratis = next.startCall(call, headers);
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return ratis;
    }
    return new SimpleForwardingServerCallListener<>(ratis) {
      private boolean closed;

      @Override
      @SuppressWarnings("unchecked") // The copy has the message's type.
      public void onMessage(Q message) {
        if (!(message instanceof RequestVoteRequestProto request) || !request.getPreVote()) {
          super.onMessage(message);
        } else if (isTakingOffice()) {
          closed = true;
          call.close(TAKING_OFFICE, new Metadata());
        } else if (rejects.test(request)) {
          // Ratis rejects a candidate with an empty log.
          var empty = TermIndex.valueOf(0, 0).toProto();
          super.onMessage((Q) request.toBuilder().setCandidateLastEntry(empty).build());
        } else {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!closed) {
          super.onHalfClose();
        }
      }
    };
  }
}
