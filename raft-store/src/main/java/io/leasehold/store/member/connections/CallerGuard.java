package io.leasehold.store.member.connections;

import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.PeerRefusal;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.AdminProtocol;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.tls.NodeNames;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests on the Raft port. Thread-safe.
 *
 * <p>Ratis exposes its whole admin API to any caller, including group removal, pausing elections
 * and snapshots. Members need only two of those methods.
 *
 * <p>Requests must carry a peer id of this cluster. Over plaintext a caller can claim any id; with
 * TLS its certificate must name the node.
 *
 * <p>A removed member may keep sending on a stream that it opened earlier, so the leader checks
 * every batch.
 */
public final class CallerGuard implements ServerInterceptor {

  /** The header that names the caller. With TLS, the certificate must name the same node. */
  public static final Metadata.Key<String> FROM =
      Metadata.Key.of("leasehold-from", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The header with the newest format of log entries that the caller reads. Release 15 has none.
   */
  public static final Metadata.Key<String> FORMAT =
      Metadata.Key.of("leasehold-format", Metadata.ASCII_STRING_MARSHALLER);

  /** The wire name of the peer info method, which non-members may call. */
  public static final String PEER_INFO_METHOD = "leasehold.Introductions/Introduce";

  /** Ratis' admin methods, restricted to members. */
  private static final Set<String> OF_MEMBERS =
      names(
          List.of(
              AdminProtocolServiceGrpc.getSetConfigurationMethod(),
              AdminProtocolServiceGrpc.getTransferLeadershipMethod()));

  private static final RaftPeerId NOBODY = RaftPeerId.valueOf("nobody");

  private static final String PROPOSE =
      RaftClientProtocolServiceGrpc.getUnorderedMethod().getFullMethodName();

  /**
   * The Ratis methods that non-members may call, because this node's view of the membership may be
   * stale.
   */
  private static final Set<String> OFFERED =
      names(
          List.of(
              RaftServerProtocolServiceGrpc.getRequestVoteMethod(),
              RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod(),
              RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
              RaftServerProtocolServiceGrpc.getInstallSnapshotMethod()));

  private final StoreConfig config;
  private final PeerIdentity self;
  private final Group group;
  private final RefusalLog refusals;

  /** This node's view of its Raft group. */
  public interface Group {

    /** Returns the group id; empty until the node has a group. */
    Optional<RaftGroupId> id();

    /** Whether a node of that name is a member. */
    boolean has(String name);

    /**
     * Whether to accept a peer's batches. A leader accepts the voters and listeners in its log;
     * other nodes accept all, since they commit nothing.
     */
    boolean serves(RaftPeerId peer);

    /** Records the address of a member that is about to be added. */
    void expect(Member member);

    /** Reports a Raft request that was addressed to another peer id. */
    void misdirected(PeerIdentity from, PeerIdentity to);

    /** Prepares the data directory for format 3, and returns whether that has succeeded. */
    boolean passGate();
  }

  public CallerGuard(StoreConfig config, RaftPeerId self, Group group, RefusalLog refusals) {
    this.config = config;
    this.self = PeerIdentity.of(self);
    this.group = group;
    this.refusals = refusals;
  }

  /** Installs this interceptor, followed by {@link PeerGuard}. */
  public NettyServerBuilder applyTo(NettyServerBuilder builder) {
    return builder
        .intercept(new PeerGuard(self.peer(), group::misdirected, group::passGate))
        .intercept(this); // gRPC runs interceptors in reverse order
  }

  private static Set<String> names(List<MethodDescriptor<?, ?>> methods) {
    return Set.copyOf(methods.stream().map(MethodDescriptor::getFullMethodName).toList());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<Set<String>> certified = certified(call);
    Optional<Refused> refused = refusal(call.getMethodDescriptor(), headers, certified);
    if (refused.isPresent()) {
      refuse(
          call,
          refused.get(),
          Status.PERMISSION_DENIED.withDescription(refused.get().why()),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
    RaftPeerId caller = caller(headers);
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

      private @Nullable ByteString accepted;
      private boolean over;

      @Override
      public void onMessage(Q message) {
        if (over) {
          return;
        }
        Optional<Refused> refused = refusalOf(message);
        if (refused.isPresent()) {
          over = true;
          StatusRuntimeException failure =
              GrpcUtil.wrapException(
                  new IOException(refused.get().why()),
                  PeerGuard.betweenMembers(message)
                      .map(RaftRpcRequestProto::getCallId)
                      .orElse(-1L));
          refuse(call, refused.get(), failure.getStatus(), failure.getTrailers());
        } else {
          super.onMessage(message);
        }
      }

      private Optional<Refused> refusalOf(Q message) {
        if (message instanceof SetConfigurationRequestProto change) {
          change.getPeersList().forEach(CallerGuard.this::expect);
          change.getListenersList().forEach(CallerGuard.this::expect);
        }
        if (message instanceof RaftClientRequestProto request
            && request.getTypeCase() == RaftClientRequestProto.TypeCase.TYPE_NOT_SET) {
          return refused(PeerRefusal.UNREADABLE, "the request has no type");
        }
        if (message instanceof RaftClientRequestProto && !group.serves(caller)) {
          return refused(
              PeerRefusal.NOT_OFFERED, "only members may send batches: " + quoted(caller));
        }
        Optional<RaftRpcRequestProto> between = PeerGuard.betweenMembers(message);
        if (between.isEmpty() || between.get().getRequestorId().equals(accepted)) {
          return Optional.empty();
        }
        Optional<Refused> refused = refusal(between.get(), certified);
        if (refused.isEmpty()) {
          accepted = between.get().getRequestorId();
        }
        return refused;
      }

      @Override
      public void onHalfClose() {
        if (!over) {
          super.onHalfClose();
        }
      }
    };
  }

  private record Refused(PeerRefusal kind, String why) {}

  private static Optional<Refused> refused(PeerRefusal kind, String why) {
    return Optional.of(new Refused(kind, why));
  }

  /** Returns the node ids in the caller's certificate; empty for plaintext. */
  private Optional<Set<String>> certified(ServerCall<?, ?> call) {
    if (config.tls().isEmpty()) {
      return Optional.empty();
    }
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return Optional.of(
          session != null && session.getPeerCertificates()[0] instanceof X509Certificate certificate
              ? NodeNames.in(certificate, config)
              : Set.of());
    } catch (SSLPeerUnverifiedException _) {
      return Optional.of(Set.of());
    }
  }

  private Optional<Refused> refusal(
      MethodDescriptor<?, ?> method, Metadata headers, Optional<Set<String>> certified) {
    String called = method.getFullMethodName();
    if ((called.equals(PROPOSE) || OF_MEMBERS.contains(called))
        && headers.containsKey(FROM)
        && !headers.containsKey(FORMAT)) {
      return refused(
          PeerRefusal.NOT_OFFERED,
          "the release of %s is too old for this member: %s"
              .formatted(Quoted.text(PeerIdentity.nameOf(caller(headers))), Release.COLD_UPGRADE));
    }
    if (called.equals(PROPOSE)) {
      return certified.isEmpty() || certified.get().stream().anyMatch(group::has)
          ? Optional.empty()
          : refused(
              PeerRefusal.NOT_OFFERED,
              called + " " + AdminProtocol.MEMBERS_ONLY + ": " + certified.get());
    }
    if (called.equals(PEER_INFO_METHOD) || OFFERED.contains(called)) {
      return Optional.empty();
    }
    if (!OF_MEMBERS.contains(called) && !called.equals(AdminProtocol.METHOD_NAME)) {
      return refused(PeerRefusal.NOT_OFFERED, called + " is not offered");
    }
    PeerIdentity caller = PeerIdentity.of(caller(headers));
    if (!caller.isNear(self) || !group.has(caller.name())) {
      return refused(
          PeerRefusal.NOT_OFFERED,
          called + " " + AdminProtocol.MEMBERS_ONLY + ": " + quoted(caller.peer()));
    }
    return mayBe(caller.name(), certified);
  }

  /** Returns the caller's claimed id, or {@link #NOBODY}. */
  private static RaftPeerId caller(Metadata headers) {
    String from = headers.get(FROM);
    return from == null || from.isEmpty() ? NOBODY : RaftPeerId.valueOf(from);
  }

  private static String quoted(RaftPeerId peer) {
    return Quoted.text(peer.toString());
  }

  private Optional<Refused> refusal(RaftRpcRequestProto request, Optional<Set<String>> certified) {
    String from = request.getRequestorId().toStringUtf8();
    PeerIdentity caller = PeerIdentity.of(from.isEmpty() ? NOBODY : RaftPeerId.valueOf(from));
    if (!caller.isNear(self)) {
      return refused(PeerRefusal.OTHER_CLUSTER, Quoted.text(from) + " asks " + self.peer());
    }
    Optional<RaftGroupId> own = group.id();
    ByteString asked = request.getRaftGroupId().getId();
    if (own.isPresent() && !asked.isEmpty() && !own.get().toByteString().equals(asked)) {
      return refused(
          PeerRefusal.OTHER_CLUSTER, Quoted.text(from) + " belongs to another Raft group");
    }
    return mayBe(caller.name(), certified);
  }

  private static Optional<Refused> mayBe(String name, Optional<Set<String>> certified) {
    if (certified.isEmpty() || certified.get().contains(name)) {
      return Optional.empty();
    }
    return refused(PeerRefusal.IDENTITY, "the caller claims to be " + Quoted.text(name));
  }

  private void expect(RaftPeerProto peer) {
    String name = PeerIdentity.nameOf(RaftPeerId.valueOf(peer.getId()));
    try {
      group.expect(Member.at(name, peer.getAddress()));
    } catch (IllegalArgumentException _) {
      // Ratis rejects the invalid member, so there is no address to expect.
    }
  }

  private void refuse(ServerCall<?, ?> call, Refused refused, Status status, Metadata trailers) {
    refusals.refused(
        refused.kind(), call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), refused.why());
    call.close(status, trailers);
  }
}
