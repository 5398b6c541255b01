package io.leasehold.store.member.membership;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.store.member.peers.PeerInfos;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** Which voters can succeed the closing leader n1. */
final class SuccessorsTest {

  @Test
  void connectionsMustWorkInBothDirections() {
    assertThat(Successors.among(Map.of("n2", reaching("n1"), "n3", reaching("n1", "n2")), 2))
        .isEmpty();
    assertThat(Successors.among(Map.of("n2", reaching("n3"), "n3", reaching("n2")), 2))
        .containsExactlyInAnyOrder("n2", "n3");
  }

  @Test
  void successorNeedsAQuorumWithoutTheLeader() {
    Map<String, PeerInfo> voters =
        Map.of(
            "n2", reaching("n1", "n3"),
            "n3", reaching("n1", "n2", "n4"),
            "n4", reaching("n1", "n3"),
            "n5", reaching("n1"));

    assertThat(Successors.among(voters, 3)).containsExactly("n3");
  }

  private static PeerInfo reaching(String... members) {
    return info(
        Stream.of(members)
            .collect(toMap(id -> new Member(id, id, 1), _ -> InetAddress.getLoopbackAddress())));
  }

  private static PeerInfo info(Map<Member, InetAddress> connected) {
    return new PeerInfo(
        RaftPeerId.valueOf("any"),
        false,
        0,
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        Map.of(),
        "",
        PeerInfos.CAUGHT_UP,
        connected,
        PeerInfos.RUN);
  }
}
