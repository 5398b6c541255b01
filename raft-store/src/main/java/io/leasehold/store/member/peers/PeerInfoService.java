package io.leasehold.store.member.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.LeaseLimits;
import io.leasehold.internal.text.Quoted;
import io.leasehold.store.Member;
import io.leasehold.store.member.connections.CallerGuard;
import io.leasehold.store.member.connections.MemberFailures;
import io.leasehold.store.member.storage.PeerIdentity;
import io.leasehold.store.protocol.Release;
import io.leasehold.store.protocol.codec.EntryCodec;
import io.leasehold.store.protocol.proto.ConnectionsProto;
import io.leasehold.store.protocol.proto.IntroductionProto;
import io.leasehold.store.protocol.proto.IntroductionQuestionProto;
import io.leasehold.store.protocol.proto.LeaderWaitProto;
import io.leasehold.store.protocol.proto.MemberProto;
import io.leasehold.store.protocol.proto.RunProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * The gRPC service that exchanges {@link PeerInfo}. Ratis has no equivalent: callers must already
 * know a server's identity, and a server without a group reports nothing.
 */
public final class PeerInfoService {

  private static final String SERVICE = "leasehold.Introductions";

  public static final MethodDescriptor<IntroductionQuestionProto, IntroductionProto> INTRODUCE =
      MethodDescriptor.<IntroductionQuestionProto, IntroductionProto>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(CallerGuard.PEER_INFO_METHOD)
          .setRequestMarshaller(new Bytes<>(IntroductionQuestionProto.parser()))
          .setResponseMarshaller(new Bytes<>(IntroductionProto.parser()))
          .build();

  private static final Metadata.Key<byte[]> CALLER =
      Metadata.Key.of("leasehold-member-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private PeerInfoService() {}

  private record Bytes<M extends Message>(Parser<M> parser)
      implements MethodDescriptor.Marshaller<M> {

    @Override
    public InputStream stream(M message) {
      return message.toByteString().newInput();
    }

    @Override
    public M parse(InputStream bytes) {
      try {
        return parser.parseFrom(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Receives the calls in which a node describes itself. */
  public interface CallListener {

    /**
     * Notes one call.
     *
     * @param listed the caller's entry in its own member list
     */
    void called(PeerInfo caller, Member listed, InetAddress source);
  }

  /**
   * Creates the service that describes this node.
   *
   * @param outdated runs for each caller that is rejected because its release is too old
   */
  public static ServerServiceDefinition service(
      Function<PeerQuestion, PeerInfo> self, CallListener listener, Runnable outdated) {
    return ServerServiceDefinition.builder(SERVICE)
        .addMethod(
            INTRODUCE,
            (call, headers) -> {
              Optional<InetAddress> source = remoteIp(call.getAttributes());
              Optional<Member> listed =
                  Optional.ofNullable(headers.get(CALLER))
                      .flatMap(text -> member(new String(text, UTF_8)));
              Function<PeerQuestion, PeerInfo> notifying =
                  question -> {
                    if (question.caller().isPresent() && listed.isPresent() && source.isPresent()) {
                      listener.called(question.caller().get(), listed.get(), source.get());
                    }
                    return self.apply(question);
                  };
              return ServerCalls.<IntroductionQuestionProto, IntroductionProto>asyncUnaryCall(
                      (question, answer) -> respond(question, notifying, outdated, answer))
                  .startCall(call, headers);
            })
        .build();
  }

  static void putCaller(Metadata headers, Member self) {
    headers.put(CALLER, self.text().getBytes(UTF_8));
  }

  static Optional<InetAddress> remoteIp(Attributes connection) {
    return connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
        ? Optional.ofNullable(remote.getAddress())
        : Optional.empty();
  }

  /** A malformed hint is ignored, because the rest of the message does not depend on it. */
  private static Optional<Member> member(String text) {
    try {
      return Optional.of(Member.parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static void respond(
      IntroductionQuestionProto request,
      Function<PeerQuestion, PeerInfo> self,
      Runnable outdated,
      StreamObserver<IntroductionProto> answer) {
    if (!request.getHeedsBootstrap() || (request.hasCaller() && isOutdated(request.getCaller()))) {
      // Fail the call: such a caller may take any response as consent to bootstrap.
      outdated.run();
      answer.onError(
          Status.FAILED_PRECONDITION
              .withDescription(
                  "the caller's release is too old for this member: " + Release.COLD_UPGRADE)
              .asRuntimeException());
      return;
    }
    PeerQuestion question;
    try {
      question = question(request);
    } catch (RuntimeException _) {
      answer.onError(
          Status.INVALID_ARGUMENT
              .withDescription("the caller's description of itself is malformed")
              .asRuntimeException());
      return;
    }
    PeerInfo info = self.apply(question);
    IntroductionProto.Builder response = proto(info);
    if (question.caller().isEmpty() && info.group().isEmpty() && info.proposal().isEmpty()) {
      // This caller's release is unknown, and it may bootstrap without waiting for the proposal.
      // A proposal shows that every member has responded with a supported release.
      response.setRefusesBootstrap(true);
    }
    answer.onNext(response.build());
    answer.onCompleted();
  }

  private static PeerQuestion question(IntroductionQuestionProto proto) {
    return new PeerQuestion(
        ages(proto.getReplacementAgesMap()),
        proto.hasCaller() ? Optional.of(peerInfo(proto.getCaller())) : Optional.empty(),
        proto.getStopping());
  }

  private static Map<String, Duration> ages(Map<String, Integer> millis) {
    Map<String, Duration> ages = new HashMap<>();
    millis.forEach((peer, age) -> ages.put(peer, Duration.ofMillis(age)));
    return ages;
  }

  private static Map<String, Integer> millis(Map<String, Duration> ages) {
    Map<String, Integer> millis = new HashMap<>();
    ages.forEach((peer, age) -> millis.put(peer, Math.toIntExact(age.toMillis())));
    return millis;
  }

  private static IntroductionQuestionProto proto(PeerQuestion question) {
    var proto =
        IntroductionQuestionProto.newBuilder()
            .setHeedsBootstrap(true)
            .putAllReplacementAges(millis(question.replacements()));
    question.caller().ifPresent(caller -> proto.setCaller(proto(caller)));
    if (question.stopping()) {
      proto.setStopping(true);
    }
    return proto.build();
  }

  private static IntroductionProto.Builder proto(PeerInfo peerInfo) {
    ReplicaCondition condition = peerInfo.condition();
    IntroductionProto.Builder proto =
        IntroductionProto.newBuilder()
            .setPeer(peerInfo.peer().toString())
            .setEntryFormat(EntryCodec.FORMAT)
            .setListener(peerInfo.listener())
            .setRefusesBootstrap(!peerInfo.mayBootstrap())
            .setNewcomer(peerInfo.newcomer())
            .putAllReplacementAges(millis(peerInfo.replacements()))
            .setChangedAt(peerInfo.changedAt())
            .setProposal(peerInfo.proposal())
            .setAppliedIndex(condition.appliedIndex())
            .setMedianSyncNanos(condition.medianSyncTime().toNanos())
            .setAvoidsLeadership(condition.avoidsLeadership())
            .setDamagedTable(condition.damagedTable())
            .setConnections(proto(peerInfo.connected()))
            .setRun(proto(peerInfo.run()));
    peerInfo
        .group()
        .ifPresent(group -> {
          proto.setGroup(group.getGroupId().getUuid().toString());
          for (RaftPeer peer : group.getPeers()) {
            proto.addMembers(
                MemberProto.newBuilder()
                    .setPeer(peer.getId().toString())
                    .setAddress(peer.getAddress()));
          }
        });
    peerInfo.clientAddress().ifPresent(proto::setClientAddress);
    condition.problem().ifPresent(proto::setProblem);
    condition.syncTime().map(Duration::toNanos).ifPresent(proto::setSyncNanos);
    condition.leaderWait().map(PeerInfoService::proto).ifPresent(proto::setLeaderWait);
    return proto;
  }

  private static LeaderWaitProto proto(LeaderWait wait) {
    return LeaderWaitProto.newBuilder()
        .setTerm(wait.term())
        .setWaitedMillis(wait.waited().toMillis())
        .setDoublings(wait.doublings())
        .setReplacing(wait.replacing())
        .build();
  }

  private static LeaderWait leaderWait(LeaderWaitProto proto) {
    return new LeaderWait(
        proto.getTerm(),
        Duration.ofMillis(Math.max(0, proto.getWaitedMillis())),
        Math.max(0, proto.getDoublings()),
        proto.getReplacing());
  }

  private static RunProto proto(PeerInfo.Run run) {
    return RunProto.newBuilder()
        .setId(run.id())
        .setUptimeMillis(run.uptime().toMillis())
        .setFlushedIndex(run.flushedIndex())
        .setStopping(run.work().stopping())
        .setWorkNeedsMillis(run.work().needs().toMillis())
        .build();
  }

  private static PeerInfo.Run run(RunProto proto) {
    return new PeerInfo.Run(
        proto.getId(),
        Duration.ofMillis(proto.getUptimeMillis()),
        proto.getFlushedIndex(),
        new WorkState(
            proto.getStopping(),
            Duration.ofMillis(
                Math.clamp(proto.getWorkNeedsMillis(), 0, LeaseLimits.TTL_MAX.toMillis()))));
  }

  private static ConnectionsProto proto(Map<Member, InetAddress> connected) {
    ConnectionsProto.Builder proto = ConnectionsProto.newBuilder();
    connected.forEach(
        (member, ip) -> proto.putIps(member.text(), ByteString.copyFrom(ip.getAddress())));
    return proto.build();
  }

  private static Map<Member, InetAddress> connected(ConnectionsProto proto) {
    Map<Member, InetAddress> connected = new HashMap<>();
    for (Map.Entry<String, ByteString> each : proto.getIpsMap().entrySet()) {
      try {
        connected.put(
            Member.parse(each.getKey()), InetAddress.getByAddress(each.getValue().toByteArray()));
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException("an IP address has 4 or 16 bytes", e);
      }
    }
    return connected;
  }

  static CompletableFuture<PeerInfo> ask(Channel channel, PeerQuestion question, Duration limit) {
    CompletableFuture<PeerInfo> info = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            INTRODUCE,
            CallOptions.DEFAULT.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)),
        proto(question),
        new StreamObserver<IntroductionProto>() {
          @Override
          public void onNext(IntroductionProto reply) {
            try {
              info.complete(peerInfo(reply));
            } catch (RuntimeException e) {
              info.completeExceptionally(e);
            }
          }

          @Override
          public void onError(Throwable t) {
            info.completeExceptionally(t);
          }

          @Override
          public void onCompleted() {
            info.completeExceptionally(
                new IllegalStateException("the call ended without a response"));
          }
        });
    return info;
  }

  /** Whether a node runs release 15 or earlier. */
  private static boolean isOutdated(IntroductionProto node) {
    return node.getEntryFormat() < 3;
  }

  private static PeerInfo peerInfo(IntroductionProto proto) {
    if (isOutdated(proto)) {
      throw new MemberFailures.OutdatedMemberException();
    }
    return new PeerInfo(
        peer(proto.getPeer()),
        proto.getListener(),
        proto.getChangedAt(),
        proto.hasGroup() ? Optional.of(group(proto)) : Optional.empty(),
        proto.hasClientAddress()
            ? Optional.of(Member.at("any", proto.getClientAddress()).address())
            : Optional.empty(),
        !proto.getRefusesBootstrap(),
        proto.getNewcomer(),
        ages(proto.getReplacementAgesMap()),
        proto.getProposal(),
        condition(proto),
        connected(proto.getConnections()),
        run(proto.getRun()));
  }

  private static ReplicaCondition condition(IntroductionProto proto) {
    return new ReplicaCondition(
        proto.getAppliedIndex(),
        proto.hasProblem() ? Optional.of(Quoted.line(proto.getProblem())) : Optional.empty(),
        proto.hasSyncNanos()
            ? Optional.of(Duration.ofNanos(proto.getSyncNanos()))
            : Optional.empty(),
        Duration.ofNanos(proto.getMedianSyncNanos()),
        proto.getAvoidsLeadership(),
        proto.getDamagedTable(),
        proto.hasLeaderWait() ? Optional.of(leaderWait(proto.getLeaderWait())) : Optional.empty());
  }

  /** Rejects invalid member names, so that they never reach a log or terminal. */
  private static RaftPeerId peer(String text) {
    RaftPeerId peer = RaftPeerId.valueOf(text);
    var _ = new Member(PeerIdentity.nameOf(peer), "any", 1); // validates the name
    return peer;
  }

  private static RaftGroup group(IntroductionProto proto) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(UUID.fromString(proto.getGroup())),
        proto.getMembersList().stream()
            .map(member ->
                RaftPeer.newBuilder()
                    .setId(peer(member.getPeer()))
                    .setAddress(Member.at("any", member.getAddress()).address())
                    .build())
            .toList());
  }
}
