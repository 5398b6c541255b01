package io.leasehold.store.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  /** The decoded form of the empty request that release 2 sends. */
  private static final PeerQuestion OLDER =
      new PeerQuestion(false, Map.of(), Optional.empty(), false);

  private static final Optional<RaftGroup> GROUP =
      Optional.of(RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 1))));
  private static final Map<String, Duration> AGES = Map.of("n3", Duration.ofMinutes(59));

  private final AtomicReference<PeerQuestion> received = new AtomicReference<>();

  private static PeerInfo node(boolean mayBootstrap, Optional<RaftGroup> group) {
    return new PeerInfo(
        RaftPeerId.valueOf("n1"),
        2,
        false,
        -1,
        group,
        Map.of(),
        Optional.empty(),
        mayBootstrap,
        true,
        AGES,
        Optional.of(""),
        Optional.of(
            new ReplicaCondition(
                7,
                Optional.of("has a stalled disk"),
                Optional.of(Duration.ofMillis(3)),
                Duration.ofMillis(2),
                true,
                Optional.of(new LeaderWait(4, Duration.ofMillis(1_600), 2, true)))),
        Optional.empty(),
        Optional.empty());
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
                    (caller, listed, source) -> {}))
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
    PeerQuestion question = new PeerQuestion(true, AGES, Optional.of(node(true, GROUP)), true);

    assertThat(ask(node, question)).isEqualTo(node);
    assertThat(received).hasValue(question);
  }

  @Test
  void olderVersionGetsNoResponseThatItCouldBootstrapWith() throws IOException {
    assertThatThrownBy(() -> ask(node(false, Optional.empty()), OLDER))
        .hasMessageContaining("bootstrap=false");
    assertThat(ask(node(true, Optional.empty()), OLDER).group()).isEmpty();
    assertThat(ask(node(false, GROUP), OLDER).group()).isPresent();
  }
}
