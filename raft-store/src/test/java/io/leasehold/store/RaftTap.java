package io.leasehold.store;

import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.FormatTag;
import io.leasehold.store.member.storage.PeerIdentity;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Records the Raft requests that reach a cluster's servers, before any workaround sees them. It
 * withholds those from or to a partitioned member. Thread-safe.
 */
final class RaftTap implements ServerInterceptor {

  enum Kind {
    PRE_VOTE,
    VOTE,
    START_ELECTION,
    HEARTBEAT,
    APPEND,
    SNAPSHOT_CHUNK
  }

  /**
   * @param term the sender's term
   */
  record Message(
      Kind kind, MethodDescriptor<?, ?> method, Object request, String from, String to, long term) {

    @SuppressWarnings("unchecked") // The request was recorded with its method.
    void sendTo(RaftPort port) {
      port.send((MethodDescriptor<Object, ?>) method, request);
    }
  }

  private final Queue<Message> recorded = new ConcurrentLinkedQueue<>();
  private final Set<String> partitioned = ConcurrentHashMap.newKeySet();
  private final Consumer<Message> observer;

  RaftTap(Consumer<Message> observer) {
    this.observer = observer;
  }

  /** Taps the calls that start from now on. */
  void attachTo(RaftServer server) throws ReflectiveOperationException {
    for (Object grpc : ((Map<?, ?>) RaftPort.field(server.getServerRpc(), "servers")).values()) {
      Field field = grpc.getClass().getDeclaredField("interceptors");
      field.setAccessible(true);
      ServerInterceptor[] others = (ServerInterceptor[]) field.get(grpc);
      ServerInterceptor[] all = Arrays.copyOf(others, others.length + 1);
      all[others.length] = this; // The last runs first.
      field.set(grpc, all);
    }
  }

  void partition(String member) {
    partitioned.add(member);
  }

  void heal() {
    partitioned.clear();
  }

  /** Returns the requests for a member, in their order of arrival. */
  List<Message> sentTo(String member) {
    return recorded.stream().filter(message -> message.to().equals(member)).toList();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
            call.getMethodDescriptor().getServiceName())
        || RaftPort.CALLER.equals(headers.get(CallerGuard.FROM))) {
      return next.startCall(call, headers);
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

      private boolean cut;

      @Override
      public void onMessage(Q request) {
        Message message = describe(call.getMethodDescriptor(), request);
        recorded.add(message);
        observer.accept(message);
        if (cut) {
          return;
        }
        cut = partitioned.contains(message.from()) || partitioned.contains(message.to());
        if (cut) {
          call.close(Status.UNAVAILABLE.withDescription("partitioned"), new Metadata());
        } else {
          super.onMessage(request);
        }
      }

      @Override
      public void onHalfClose() {
        if (!cut) {
          super.onHalfClose();
        }
      }
    };
  }

  private static Message describe(MethodDescriptor<?, ?> method, Object request) {
    Kind kind;
    RaftRpcRequestProto header;
    long term;
    switch (request) {
      case AppendEntriesRequestProto append -> {
        kind = append.getEntriesCount() == 0 ? Kind.HEARTBEAT : Kind.APPEND;
        header = append.getServerRequest();
        term = append.getLeaderTerm();
      }
      case InstallSnapshotRequestProto chunk -> {
        kind = Kind.SNAPSHOT_CHUNK;
        header = chunk.getServerRequest();
        term = chunk.getLeaderTerm();
      }
      case RequestVoteRequestProto vote -> {
        kind = vote.getPreVote() ? Kind.PRE_VOTE : Kind.VOTE;
        header = vote.getServerRequest();
        term = vote.getCandidateTerm();
      }
      default -> {
        StartLeaderElectionRequestProto start = (StartLeaderElectionRequestProto) request;
        kind = Kind.START_ELECTION;
        header = start.getServerRequest();
        term = start.getLeaderLastEntry().getTerm();
      }
    }
    return new Message(
        kind,
        method,
        request,
        PeerIdentity.nameOf(RaftPeerId.valueOf(header.getRequestorId())),
        PeerIdentity.nameOf(RaftPeerId.valueOf(FormatTag.recipient(header))),
        term);
  }
}
