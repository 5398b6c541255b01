package io.leasehold.store.workaround;

import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Makes Ratis reject selected pre-votes. A rejected pre-vote changes no term or vote, so this
 * cannot affect safety. As for any pre-vote, a leader checks its quorum, and steps down without
 * one.
 */
public record PreVoteFilter(Predicate<RequestVoteRequestProto> rejects)
    implements ServerInterceptor {

  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> ratis = next.startCall(call, headers);
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return ratis;
    }
    return new SimpleForwardingServerCallListener<>(ratis) {
      @Override
      @SuppressWarnings("unchecked") // The copy has the message's type.
      public void onMessage(Q message) {
        if (message instanceof RequestVoteRequestProto request
            && request.getPreVote()
            && rejects.test(request)) {
          // Ratis rejects a candidate with an empty log.
          var empty = TermIndex.valueOf(0, 0).toProto();
          super.onMessage((Q) request.toBuilder().setCandidateLastEntry(empty).build());
        } else {
          super.onMessage(message);
        }
      }
    };
  }
}
