package io.leasehold.store.member.connections;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.PeerIdentity;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * Rejects Raft requests addressed to another peer id. Thread-safe.
 *
 * <p>Ratis serves every request that reaches its address. A node with a new data directory would
 * vote and acknowledge on behalf of its predecessor, which could elect two leaders.
 *
 * <p>Also prepares the data directory for a request that has the {@link FormatTag}.
 *
 * @param misdirected receives the sender and the addressee of each rejected request
 * @param passGate see {@link CallerGuard.Group#passGate}
 */
record PeerGuard(
    RaftPeerId self, BiConsumer<PeerIdentity, PeerIdentity> misdirected, BooleanSupplier passGate)
    implements ServerInterceptor {

  private static final QueuedLogger LOG = QueuedLogger.of(PeerGuard.class);

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

      private boolean refused;

      @Override
      public void onMessage(Q message) {
        if (refused) {
          return;
        }
        RaftRpcRequestProto request = betweenMembers(message).orElse(null);
        if (request != null && !isMeant(request)) {
          refused = true;
          refuse(call, request);
        } else if (request != null && FormatTag.isOn(request) && !passGate.getAsBoolean()) {
          refused = true;
          fail(call, request, self + " cannot write to its data directory");
        } else {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!refused) {
          super.onHalfClose();
        }
      }
    };
  }

  private boolean isMeant(RaftRpcRequestProto request) {
    return FormatTag.recipient(request).equals(self.toByteString());
  }

  private void refuse(ServerCall<?, ?> call, RaftRpcRequestProto request) {
    LOG.debug(
        "{} received a request addressed to {}",
        self,
        Quoted.text(request.getReplyId().toStringUtf8()));
    misdirected.accept(
        PeerIdentity.of(request.getRequestorId().toStringUtf8()),
        PeerIdentity.of(FormatTag.recipient(request).toStringUtf8()));
    fail(call, request, "this is " + self + ", but the request is addressed to another node");
  }

  private static void fail(ServerCall<?, ?> call, RaftRpcRequestProto request, String why) {
    StatusRuntimeException failure =
        GrpcUtil.wrapException(new IOException(why), request.getCallId());
    call.close(failure.getStatus(), failure.getTrailers());
  }

  /** Returns the sender and recipient header of a server-to-server message. */
  static Optional<RaftRpcRequestProto> betweenMembers(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto append -> Optional.of(append.getServerRequest());
      case InstallSnapshotRequestProto install -> Optional.of(install.getServerRequest());
      case RequestVoteRequestProto vote -> Optional.of(vote.getServerRequest());
      case StartLeaderElectionRequestProto campaign -> Optional.of(campaign.getServerRequest());
      case ReadIndexRequestProto read -> Optional.of(read.getServerRequest());
      default -> Optional.empty();
    };
  }
}
