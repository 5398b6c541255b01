package io.leasehold.store.member.peers;

import io.leasehold.store.member.patches.ReplySanitizer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc.AdminProtocolServiceStub;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Calls Ratis' administrative service on another member. Thread-safe. */
public final class AdminCalls {

  static final String CLOSED = "the node is closed";

  private final Supplier<Optional<ManagedChannel>> channel;

  /**
   * @param channel connects if necessary; empty once the node is closed
   */
  AdminCalls(Supplier<Optional<ManagedChannel>> channel) {
    this.channel = channel;
  }

  /**
   * Requests a leadership transfer.
   *
   * @return whether it succeeded; if false, it may still happen later
   */
  public CompletableFuture<Boolean> transfer(TransferLeadershipRequest request) {
    return administer(
            Duration.ofMillis(request.getTimeoutMs()),
            (admin, answer) ->
                admin.transferLeadership(
                    ClientProtoUtils.toTransferLeadershipRequestProto(request), answer))
        .handle((reply, failure) -> failure == null && reply.isSuccess());
  }

  /** Requests a membership change from the leader. */
  public CompletableFuture<RaftClientReply> configure(
      SetConfigurationRequest request, Duration limit) {
    return administer(
        limit,
        (admin, answer) ->
            admin.setConfiguration(
                ClientProtoUtils.toSetConfigurationRequestProto(request), answer));
  }

  private CompletableFuture<RaftClientReply> administer(
      Duration limit,
      BiConsumer<AdminProtocolServiceStub, StreamObserver<RaftClientReplyProto>> call) {
    Optional<ManagedChannel> current = channel.get();
    if (current.isEmpty()) {
      return CompletableFuture.failedFuture(new IllegalStateException(CLOSED));
    }
    CompletableFuture<RaftClientReply> done = new CompletableFuture<>();
    call.accept(
        AdminProtocolServiceGrpc.newStub(current.get())
            // Leave the member time to report its own timeout.
            .withDeadlineAfter(limit.plusMillis(500).toMillis(), TimeUnit.MILLISECONDS),
        new StreamObserver<RaftClientReplyProto>() {
          @Override
          public void onNext(RaftClientReplyProto reply) {
            try {
              done.complete(ClientProtoUtils.toRaftClientReply(ReplySanitizer.of(reply)));
            } catch (RuntimeException e) {
              done.completeExceptionally(e);
            }
          }

          @Override
          public void onError(Throwable t) {
            done.completeExceptionally(GrpcUtil.unwrapThrowable(t));
          }

          @Override
          public void onCompleted() {
            done.completeExceptionally(
                new IllegalStateException("the call ended without a response"));
          }
        });
    return done;
  }
}
