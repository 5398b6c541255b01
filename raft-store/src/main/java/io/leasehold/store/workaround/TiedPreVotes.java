package io.leasehold.store.workaround;

import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Lets only one of two simultaneous candidates with equal logs pass its pre-vote. Thread-safe.
 *
 * <p>Followers of a silent leader often time out within a long round trip of each other. Each would
 * grant the other's pre-vote, and they would split the vote. So a candidate rejects a rival with a
 * greater id. It does so once per term, because it may be unable to win itself. A rejected pre-vote
 * changes no state, so this cannot affect safety.
 */
public final class TiedPreVotes implements ServerInterceptor {

  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  private final ServerView server;

  /** The term in which each voter was last rejected. */
  private final Map<RaftPeerId, Long> rejected = new HashMap<>();

  public TiedPreVotes(ServerView server) {
    this.server = server;
  }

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
        if (message instanceof RequestVoteRequestProto request && losesTie(request)) {
          // Ratis rejects a candidate with an empty log.
          var empty = TermIndex.valueOf(0, 0).toProto();
          super.onMessage((Q) request.toBuilder().setCandidateLastEntry(empty).build());
        } else {
          super.onMessage(message);
        }
      }
    };
  }

  private synchronized boolean losesTie(RequestVoteRequestProto request) {
    if (!request.getPreVote() || !server.isBound()) {
      return false;
    }
    RaftServer.Division self = server.division();
    RaftPeerId rival = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    Long term = server.term();
    rejected.values().removeIf(earlier -> !earlier.equals(term));
    return self.getInfo().isCandidate()
        && self.getRaftConf().getPeer(rival) != null
        && self.getId().toString().compareTo(rival.toString()) < 0
        && TermIndex.valueOf(request.getCandidateLastEntry()).equals(server.lastEntry())
        && rejected.put(rival, term) == null;
  }
}
