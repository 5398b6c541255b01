package io.leasehold.store;

import io.leasehold.store.member.StoreNode;
import io.leasehold.store.member.peers.TestChannels;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Sends Raft requests to a test node's port, and gives access to the server behind it. */
final class RaftPort implements AutoCloseable {

  /** The caller's name in the header, which the Raft methods do not check. */
  static final String CALLER = "test";

  /** Ratis' injection point after an append has changed the log. One test at a time can use it. */
  static final String WITHIN_APPEND = "RaftServerImpl.appendEntries.logComplete";

  private final ManagedChannel channel;

  RaftPort(Member member) {
    channel = TestChannels.from(CALLER, Optional.empty()).open(member);
  }

  AppendEntriesReplyProto send(AppendEntriesRequestProto request) {
    return send(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), request);
  }

  InstallSnapshotReplyProto send(InstallSnapshotRequestProto request) {
    return send(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), request);
  }

  /**
   * Sends one request in a call of its own, and waits for the reply. A stream stays open until
   * then, because Ratis drops the pending replies of one that has ended.
   *
   * @throws CompletionException if the call fails
   */
  <Q, R> R send(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    ClientCall<Q, R> call =
        channel.newCall(
            method,
            CallOptions.DEFAULT.withDeadlineAfter(
                StoreCluster.LIMIT.toSeconds(), TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R message) {
            reply.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            reply.completeExceptionally(status.asRuntimeException());
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
      return reply.join();
    }
    try {
      return reply.join();
    } finally {
      call.halfClose();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  static RaftServer serverOf(StoreNode node) {
    return (RaftServer) field(field(node, "replica"), "server");
  }

  /** Returns empty until the node has started in a group. */
  static Optional<RaftServer.Division> divisionOf(StoreNode node) {
    RaftServer server = serverOf(node);
    try {
      for (var group : server.getGroupIds()) {
        return Optional.of(server.getDivision(group))
            .filter(division -> division.getInfo().getCurrentRole() != null);
      }
      return Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }
}
