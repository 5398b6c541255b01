package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

final class MemberChannelsTest {

  @Test
  void callOutlivesTheIncomingRequestThatStartedIt() throws Exception {
    PeerInfo info = PeerInfos.of(RaftPeerId.valueOf("n2"), false, 0, Optional.empty());
    Server peer =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(PeerInfoService.service(_ -> info, (_, _, _) -> {}, () -> {}))
            .build()
            .start();
    ManagedChannel channel =
        TestChannels.from("n1", Optional.empty())
            .open(new Member("n2", "127.0.0.1", peer.getPort()));
    try (Context.CancellableContext incoming = Context.ROOT.withCancellation()) {
      incoming.cancel(null);

      CompletableFuture<PeerInfo> response =
          incoming.call(
              () -> PeerInfoService.ask(channel, PeerQuestion.PLAIN, Duration.ofMinutes(1)));

      assertThat(response.join().peer()).isEqualTo(info.peer());
    } finally {
      channel.shutdownNow();
      peer.shutdownNow();
    }
  }
}
