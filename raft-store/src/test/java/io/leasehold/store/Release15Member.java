package io.leasehold.store;

import io.leasehold.store.member.peers.PeerInfoService;
import io.leasehold.store.protocol.proto.IntroductionProto;
import io.leasehold.store.protocol.proto.RunProto;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Imitates a follower of release 15: it describes itself, rejects appends for any other peer id and
 * acknowledges the rest.
 */
final class Release15Member implements AutoCloseable {

  private final String peer;
  private final Server server;
  private final AtomicInteger acceptedAppends = new AtomicInteger();
  private final AtomicInteger rejections = new AtomicInteger();

  Release15Member(Member member, String peer, String group) throws IOException {
    this.peer = peer;
    var introductions =
        ServerServiceDefinition.builder("leasehold.Introductions")
            .addMethod(
                PeerInfoService.INTRODUCE,
                ServerCalls.asyncUnaryCall((_, response) -> {
                  response.onNext(
                      IntroductionProto.newBuilder()
                          .setPeer(peer)
                          .setGroup(group)
                          .setEntryFormat(2)
                          .setChangedAt(-1)
                          .setAppliedIndex(Long.MAX_VALUE)
                          .setRun(RunProto.getDefaultInstance())
                          .build());
                  response.onCompleted();
                }));
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(member.host(), member.port()))
            .addService(introductions.build())
            .addService(
                new RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase() {
                  @Override
                  public StreamObserver<AppendEntriesRequestProto> appendEntries(
                      StreamObserver<AppendEntriesReplyProto> replies) {
                    return new Appends(replies);
                  }
                })
            .build()
            .start();
  }

  int acceptedAppends() {
    return acceptedAppends.get();
  }

  int rejections() {
    return rejections.get();
  }

  private final class Appends implements StreamObserver<AppendEntriesRequestProto> {

    private final StreamObserver<AppendEntriesReplyProto> replies;
    private boolean failed;

    Appends(StreamObserver<AppendEntriesReplyProto> replies) {
      this.replies = replies;
    }

    @Override
    public void onNext(AppendEntriesRequestProto request) {
      if (failed) {
        return;
      }
      if (!request.getServerRequest().getReplyId().toStringUtf8().equals(peer)) {
        failed = true;
        rejections.incrementAndGet();
        replies.onError(Status.INTERNAL.asException());
        return;
      }
      acceptedAppends.incrementAndGet();
      long last = request.getPreviousLog().getIndex() + request.getEntriesCount();
      boolean heartbeat = request.getEntriesCount() == 0;
      replies.onNext(
          AppendEntriesReplyProto.newBuilder()
              .setServerReply(
                  RaftRpcReplyProto.newBuilder()
                      .setCallId(request.getServerRequest().getCallId())
                      .setSuccess(true))
              .setTerm(request.getLeaderTerm())
              .setIsHearbeat(heartbeat)
              .setMatchIndex(heartbeat ? -1 : last)
              .setNextIndex(last + 1)
              .build());
    }

    @Override
    public void onError(Throwable t) {}

    @Override
    public void onCompleted() {}
  }

  @Override
  public void close() {
    try {
      server.shutdownNow().awaitTermination();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
