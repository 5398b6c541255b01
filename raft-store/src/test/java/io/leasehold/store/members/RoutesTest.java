package io.leasehold.store.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.workaround.HostResolverProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoutesTest {

  private static final Member N2 = Member.parse("n2=pod2:1");
  private static final Member N3 = Member.parse("n3=192.0.2.3:1");

  private final Routes routes = new Routes();

  @BeforeEach
  void track() {
    routes.track(List.of(N2, N3));
  }

  @Test
  void currentRouteIsTriedFirstThenTheNameThenTheCallsSourceThenReports() {
    routes.hint("n3", N2, ip("192.0.2.30"));
    routes.hint("n2", N2, ip("192.0.2.20"));
    routes.pin(N2, Optional.of(ip("192.0.2.10")));

    assertThat(routes.candidates(N2))
        .map(route -> route.map(InetAddress::getHostAddress).orElse("name"))
        .containsExactly("192.0.2.10", "name", "192.0.2.20", "192.0.2.30");
  }

  @Test
  void hintsAboutOtherRoutesAndLiteralAddressesAreIgnored() {
    routes.hint("n3", Member.parse("n2=proxy:1"), ip("192.0.2.20"));
    routes.hint("n3", Member.parse("n2=pod2:2"), ip("192.0.2.20"));
    routes.hint("n2", N2, ip("fe80::1"));
    routes.hint("n3", N3, ip("192.0.2.30"));

    assertThat(routes.candidates(N2)).containsExactly(Optional.empty());
    assertThat(routes.candidates(N3)).containsExactly(Optional.empty());
  }

  @Test
  void formerMembersAndTheirReportsAreForgotten() {
    routes.hint("n3", N2, ip("192.0.2.30"));
    routes.pin(N3, Optional.of(ip("192.0.2.10")));

    routes.track(List.of(N2));

    assertThat(routes.candidates(N2)).containsExactly(Optional.empty());
    assertThat(routes.pinned(N3)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"pod.invalid", "shop_app_2", "bücher.invalid", "dns"})
  void pinnedChannelKeepsItsNameAndTellsTheSourceOfItsCalls(String host) throws Exception {
    HostResolverProvider.register();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    PeerInfo info = new PeerInfo(RaftPeerId.valueOf("n2"), 1, false, 0, Optional.empty());
    Member self = new Member("n1", host, 7);
    CompletableFuture<List<Object>> caller = new CompletableFuture<>();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .addService(
                PeerInfoService.service(
                    question -> info, (member, ip) -> caller.complete(List.of(member, ip))))
            .build()
            .start();
    Member member = new Member("n2", host, server.getPort());
    routes.track(List.of(member));
    routes.pin(member, Optional.of(loopback));
    ManagedChannel channel =
        new MemberChannels("n1", Optional.of(self), Optional.empty(), routes).open(member);
    try {
      PeerInfoService.ask(channel, PeerQuestion.PLAIN, Duration.ofSeconds(30)).join();

      assertThat(channel.authority()).isEqualTo(member.address());
      assertThat(caller).isCompletedWithValue(List.of(self, loopback));
      assertThat(routes.lastReached(member)).contains(loopback);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static InetAddress ip(String text) {
    return InetAddresses.forString(text);
  }
}
