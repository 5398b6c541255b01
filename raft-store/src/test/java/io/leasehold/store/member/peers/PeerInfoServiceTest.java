package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

final class PeerInfoServiceTest {

  private static final Optional<RaftGroup> GROUP =
      Optional.of(RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 1))));
  private static final Map<String, Duration> AGES = Map.of("n3", Duration.ofMinutes(59));

  private final AtomicReference<PeerQuestion> received = new AtomicReference<>();

  private static PeerInfo node(boolean mayBootstrap, Optional<RaftGroup> group) {
    return new PeerInfo(
        RaftPeerId.valueOf("n1"),
        false,
        -1,
        group,
        Optional.empty(),
        mayBootstrap,
        true,
        AGES,
        "",
        new ReplicaCondition(
            7,
            Optional.of("has a stalled disk"),
            Optional.of(Duration.ofMillis(3)),
            Duration.ofMillis(2),
            true,
            true,
            Optional.of(new LeaderWait(4, Duration.ofMillis(1_600), 2, true))),
        Map.of(new Member("n2", "host", 1), InetAddress.getLoopbackAddress()),
        new PeerInfo.Run(5, Duration.ofSeconds(3), 8, new WorkState(true, Duration.ofSeconds(15))));
  }

  private PeerInfo ask(PeerInfo node, PeerQuestion question) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .addService(
                PeerInfoService.service(
                    asked -> {
                      received.set(asked);
                      return node;
                    },
                    (_, _, _) -> {},
                    () -> {}))
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(loopback, server.getPort()))
            .usePlaintext()
            .build();
    try {
      return PeerInfoService.ask(channel, question, Duration.ofSeconds(30)).join();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void requestAndResponseArriveUnchanged() throws IOException {
    PeerInfo node = node(false, Optional.empty());
    PeerQuestion question = new PeerQuestion(AGES, Optional.of(node(true, GROUP)), true);

    assertThat(ask(node, question)).isEqualTo(node);
    assertThat(received).hasValue(question);
  }

  @Test
  void callerOfUnknownReleaseGetsConsentToBootstrapOnlyAfterTheProposal() throws IOException {
    PeerInfo empty = node(true, Optional.empty());
    PeerQuestion described = new PeerQuestion(Map.of(), Optional.of(empty), false);

    assertThat(ask(empty, described).mayBootstrap()).isTrue();
    assertThat(ask(empty, PeerQuestion.PLAIN).mayBootstrap()).isFalse();
    assertThat(ask(PeerInfos.proposing(empty, "id"), PeerQuestion.PLAIN).mayBootstrap()).isTrue();
  }
}
