package io.leasehold.store.member.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import io.leasehold.store.member.patches.HostResolverProvider;
import io.leasehold.time.VirtualTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoutesTest {

  private static final Member N2 = Member.parse("n2=pod2:1");
  private static final Member N3 = Member.parse("n3=192.0.2.3:1");

  private final VirtualTime time = new VirtualTime();
  private final Routes routes = new Routes(time);
  private final FakeProcess process = new FakeProcess(RaftPeerId.valueOf("n2"), 1, 10, time);

  @BeforeEach
  void track() {
    routes.track(List.of(N2, N3));
  }

  @Test
  void nameIsTriedFirstThenThePinnedAddressThenTheCallsSourceThenReports() {
    routes.hint("n3", N2, ip("192.0.2.30"));
    routes.hint("n2", N2, ip("192.0.2.20"));
    routes.setPin(N2, Optional.of(new Routes.Pin(ip("192.0.2.10"), 1)));

    assertThat(routes.candidates(N2))
        .map(route -> route.map(InetAddress::getHostAddress).orElse("name"))
        .containsExactly("name", "192.0.2.10", "192.0.2.20", "192.0.2.30");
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
    routes.setPin(N3, Optional.of(new Routes.Pin(ip("192.0.2.10"), 1)));

    routes.track(List.of(N2));

    assertThat(routes.candidates(N2)).containsExactly(Optional.empty());
    assertThat(routes.pinned(N3)).isEmpty();
  }

  @Test
  void hintsExpireUnlessTheyAreRepeated() {
    routes.hint("n3", N2, ip("192.0.2.30"));
    routes.hint("n2", N2, ip("192.0.2.20"));
    time.advance(Routes.LIFETIME);
    routes.hint("n3", N2, ip("192.0.2.30"));
    time.advance(Duration.ofMillis(1));

    routes.track(List.of(N2, N3));

    assertThat(routes.candidates(N2))
        .containsExactly(Optional.empty(), Optional.of(ip("192.0.2.30")));
  }

  @Test
  void memberThatThisNodeHasNeverSeenIsAcceptedOnlyOnAnotherMembersReport() {
    ConfiguredMember expected = new ConfiguredMember(N2, process.peer, true);
    InetAddress ip = ip("192.0.2.20");

    routes.hint("n2", N2, ip);
    assertThat(routes.accepts(expected, ip, process.info())).isFalse();

    routes.hint("n3", N2, ip);
    assertThat(routes.accepts(expected, ip, process.info())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"pod.invalid", "shop_app_2", "bücher.invalid", "dns"})
  void pinnedChannelKeepsItsNameTellsTheSourceOfItsCallsAndServesOneRun(String host)
      throws Exception {
    HostResolverProvider.register();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    AtomicReference<PeerInfo> info = new AtomicReference<>(process.info());
    Member self = new Member("n1", host, 7);
    CompletableFuture<List<Object>> caller = new CompletableFuture<>();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
            .addService(
                PeerInfoService.service(
                    _ -> info.get(),
                    (_, listed, ip) -> caller.complete(List.of(listed, ip)),
                    () -> {}))
            .build()
            .start();
    Member member = new Member("n2", host, server.getPort());
    routes.track(List.of(member));
    routes.setPin(member, Optional.of(new Routes.Pin(loopback, 1)));
    MemberChannels channels = new MemberChannels("n1", Optional.of(self), Optional.empty(), routes);
    MemberLink link = new MemberLink(member, channels, time, Runnable::run);
    PeerQuestion question = new PeerQuestion(Map.of(), Optional.of(info.get()), false);
    Duration limit = Duration.ofSeconds(30);
    try {
      PeerInfo response = link.fetchInfo(question, limit).join();
      routes.sighted(member, response, time.nanos());

      assertThat(response).isEqualTo(info.get());
      assertThat(link.currentChannel().orElseThrow().authority()).isEqualTo(member.address());
      assertThat(caller).isCompletedWithValue(List.of(self, loopback));
      assertThat(routes.lastReached(member)).contains(loopback);

      info.set(new FakeProcess(process.peer, 2, 10, time).info());
      assertThat(routes.unpin(member)).as("the open channel keeps its address").isTrue();
      assertThatThrownBy(link.fetchInfo(question, limit)::join)
          .hasMessageContaining("another process responds");
    } finally {
      link.close();
      server.shutdownNow();
    }
  }

  private static InetAddress ip(String text) {
    return InetAddresses.forString(text);
  }
}
