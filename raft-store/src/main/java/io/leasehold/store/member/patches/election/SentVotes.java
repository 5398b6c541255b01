package io.leasehold.store.member.patches.election;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Reports each vote that this server has granted, saved and written to the network. Pre-votes do
 * not count. Thread-safe.
 */
public final class SentVotes implements ServerInterceptor {

  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  private final Runnable onSent;

  public SentVotes(Runnable onSent) {
    this.onSent = onSent;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return next.startCall(call, headers);
    }
    VoteCall<Q, R> vote = new VoteCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(vote, headers)) {

      private boolean binding;

      @Override
      public void onMessage(Q message) {
        binding = message instanceof RequestVoteRequestProto request && !request.getPreVote();
        super.onMessage(message);
      }

      @Override
      public void onComplete() {
        super.onComplete();
        if (binding && vote.granted) {
          onSent.run();
        }
      }
    };
  }

  private static final class VoteCall<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private volatile boolean granted;

    VoteCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(R message) {
      granted =
          message instanceof RequestVoteReplyProto reply && reply.getServerReply().getSuccess();
      super.sendMessage(message);
    }
  }
}
