package io.leasehold.store.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.ChildJvm;
import io.leasehold.store.FreeMembers;
import io.leasehold.store.Member;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.Routes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fast failover depends on telling a closed port from an open one. */
final class MemberLinksTest {

  private static final String EXPECTED = "refuses: open false, closed true, unresolvable false";

  @TempDir Path root;

  @Test
  void refusalIsDetectedWithTranslatedMessages() throws Exception {
    ChildJvm jvm = new ChildJvm(root).hosts("127.0.0.1 peer").environment("LANGUAGE", "de");

    assertThat(jvm.run(Probe.class)).contains(EXPECTED);
  }

  @Test
  void socksProxyIsIgnored() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
      ChildJvm jvm =
          new ChildJvm(root)
              .hosts("127.0.0.1 peer")
              .properties("socksProxyHost=127.0.0.1", "socksProxyPort=" + proxy.getLocalPort());

      assertThat(jvm.run(Probe.class)).contains(EXPECTED);
    }
  }

  @Test
  void everyAddressOfAHostIsTried() throws Exception {
    ChildJvm jvm =
        new ChildJvm(root)
            .hosts("::1 peer", "127.0.0.1 peer")
            .properties("java.net.preferIPv6Addresses=true");

    assertThat(jvm.run(Probe.class)).contains(EXPECTED);
  }

  static final class Probe {
    public static void main(String[] args) throws Exception {
      int port = FreeMembers.named("n2").port();
      boolean open;
      try (ServerSocket socket = new ServerSocket(port, 5, InetAddress.getByName("127.0.0.1"))) {
        open = refuses("peer", socket.getLocalPort());
      }
      System.out.printf(
          "refuses: open %s, closed %s, unresolvable %s%n",
          open, refuses("peer", port), refuses("other", port));
    }

    @SuppressWarnings("NullAway") // Probes do not use the roster.
    private static boolean refuses(String host, int port) {
      return new MemberLinks(null, new Routes(System::nanoTime), new PeerTimers())
          .refuses(new Member("n2", host, port))
          .join();
    }
  }
}
