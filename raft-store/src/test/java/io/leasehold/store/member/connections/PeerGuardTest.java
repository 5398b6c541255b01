package io.leasehold.store.member.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Rejection of Raft requests that are addressed to another peer. */
final class PeerGuardTest {

  private static final RaftPeerId SELF = RaftPeerId.valueOf("n1@new");

  private static RaftRpcRequestProto to(String peer) {
    return RaftRpcRequestProto.newBuilder()
        .setReplyId(RaftPeerId.valueOf(peer).toByteString())
        .build();
  }

  private static Object message(MethodDescriptor<?, ?> method, String peer) {
    RaftRpcRequestProto to = to(peer);
    return switch (String.valueOf(method.getBareMethodName())) {
      case "requestVote" -> RequestVoteRequestProto.newBuilder().setServerRequest(to).build();
      case "startLeaderElection" ->
          StartLeaderElectionRequestProto.newBuilder().setServerRequest(to).build();
      case "appendEntries" -> AppendEntriesRequestProto.newBuilder().setServerRequest(to).build();
      case "installSnapshot" ->
          InstallSnapshotRequestProto.newBuilder().setServerRequest(to).build();
      case "readIndex" -> ReadIndexRequestProto.newBuilder().setServerRequest(to).build();
      default -> throw new AssertionError(method + " is new: is it meant for one member?");
    };
  }

  /** Returns all methods of Ratis' server-to-server protocol. */
  static Stream<Arguments> methods() {
    return RaftServerProtocolServiceGrpc.getServiceDescriptor().getMethods().stream()
        .map(Arguments::of);
  }

  @ParameterizedTest
  @MethodSource("methods")
  void requestForThisPeerIsHandled(MethodDescriptor<Object, Object> method) {
    Call call = new Call(method);

    call.receive(message(method, "n1@new"));

    assertThat(call.handled).hasSize(1);
    assertThat(call.halfClosed).isTrue();
    assertThat(call.closed).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("methods")
  void requestForAnotherPeerClosesTheCall(MethodDescriptor<Object, Object> method) {
    Call call = new Call(method);

    call.receive(message(method, "n1@old"), message(method, "n1@new"));

    assertThat(call.handled).isEmpty();
    assertThat(call.halfClosed).as("the half-close that would run a unary call").isFalse();
    assertThat(call.closed).containsExactly(Status.Code.INTERNAL);
  }

  @ParameterizedTest
  @MethodSource("methods")
  void taggedRequestIsHandledOnlyIfTheDirectoryHasPassedTheGate(
      MethodDescriptor<Object, Object> method) {
    Call passing = new Call(method);
    Call failing = new Call(method);
    failing.passesGate = false;

    passing.receive(message(method, "n1@new/3"), message(method, "n1@old/3"));
    failing.receive(message(method, "n1@new"), message(method, "n1@new/3"));

    assertThat(passing.handled).containsExactly(message(method, "n1@new/3"));
    assertThat(failing.handled).containsExactly(message(method, "n1@new"));
    assertThat(failing.closed).containsExactly(Status.Code.INTERNAL);
  }

  @Test
  @SuppressWarnings("unchecked") // The message types do not matter here.
  void groupInfoRequestIsHandledRegardlessOfItsRecipient() {
    MethodDescriptor<?, ?> method = AdminProtocolServiceGrpc.getGroupInfoMethod();
    Call call = new Call((MethodDescriptor<Object, Object>) method);

    call.receive(GroupInfoRequestProto.newBuilder().setRpcRequest(to("n1@old")).build());

    assertThat(call.handled).hasSize(1);
  }

  /** A call that records the handled requests and the responses. */
  private static final class Call extends RecordedCall<Object, Object> {

    private final List<Object> handled = new ArrayList<>();
    private boolean halfClosed;
    private boolean passesGate = true;

    Call(MethodDescriptor<Object, Object> method) {
      super(method);
    }

    void receive(Object... messages) {
      Listener<Object> listener =
          new PeerGuard(SELF, (_, _) -> {}, () -> passesGate)
              .interceptCall(
                  this,
                  new Metadata(),
                  (_, _) ->
                      new Listener<>() {
                        @Override
                        public void onMessage(Object message) {
                          handled.add(message);
                        }

                        @Override
                        public void onHalfClose() {
                          halfClosed = true;
                        }
                      });
      for (Object message : messages) {
        listener.onMessage(message);
      }
      listener.onHalfClose();
    }
  }
}
