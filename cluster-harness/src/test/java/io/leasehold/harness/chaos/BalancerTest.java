package io.leasehold.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The loopback network with a balancer, and plain sockets as the members' client ports. */
final class BalancerTest {

  private static final List<String> MEMBERS = List.of("n1", "n2");
  private static final int LIMIT_MILLIS = 20_000;

  private final List<ServerSocket> ports = new ArrayList<>();
  private LoopbackNetwork network;

  @BeforeEach
  void open() throws IOException {
    network = LoopbackNetwork.open(MEMBERS, List.of("c1", "c2"), true, "a test");
    for (String member : MEMBERS) {
      ServerSocket port =
          new ServerSocket(network.clientPort(member).port(), 10, InetAddress.getLoopbackAddress());
      port.setSoTimeout(LIMIT_MILLIS);
      ports.add(port);
    }
  }

  @AfterEach
  void close() throws IOException {
    network.close();
    for (ServerSocket port : ports) {
      port.close();
    }
  }

  @Test
  void connectionsOfAllClientsShareOneRoundRobinOrder() throws IOException {
    assertReaches("c1", "n1");
    assertReaches("c2", "n2");
    assertReaches("c1", "n1");
    assertReaches("c1", "n2");
  }

  @Test
  void balancerStillRoutesConnectionsToAPartitionedMember() throws IOException {
    Network.Undo partition = network.cut("n1", "both", true);

    assertResets(seed("c1"));
    assertReaches("c1", "n2");
    partition.undo();
    assertReaches("c1", "n1");
  }

  @Test
  void advertisedAddressesDoNotBypassTheBalancer() {
    assertThat(network.allowsDiscovery()).isTrue();
    assertResets(Member.at("n1", network.advertisedAddress("n1").orElseThrow()));
  }

  private Member seed(String client) {
    assertThat(network.seeds(client)).hasSize(1);
    return network.seeds(client).getFirst();
  }

  private void assertReaches(String client, String member) throws IOException {
    try (Socket near = connect(seed(client));
        Socket far = ports.get(MEMBERS.indexOf(member)).accept()) {
      far.getOutputStream().write(7);
      assertThat(near.getInputStream().read()).isEqualTo(7);
    }
  }

  private static void assertResets(Member address) {
    assertThatThrownBy(
            () -> {
              try (Socket socket = connect(address)) {
                var _ = socket.getInputStream().read();
              }
            })
        .isInstanceOf(SocketException.class);
  }

  private static Socket connect(Member address) throws IOException {
    Socket socket = new Socket(address.host(), address.port());
    socket.setSoTimeout(LIMIT_MILLIS);
    return socket;
  }
}
