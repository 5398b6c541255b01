package io.leasehold.store;

import static io.leasehold.store.StoreCluster.LIMIT;
import static io.leasehold.store.StoreCluster.get;
import static io.leasehold.testing.Waits.awaitUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The member n3 restarts at a new IP address under its name, and its old address is silent. Then
 * the leader n2 closes, so that n1, which has led before, needs n3.
 */
final class NewIpAddressIT {

  private static final String OLD = "127.0.0.13";

  @TempDir Path root;

  @Test
  void idleConnectionsFollowTheName() throws Exception {
    jvm().run(Rollout.class, "127.0.0.23", "127.0.0.23");
  }

  /** Every call on loopback comes from 127.0.0.1. */
  @Test
  void memberIsReachedWhereItCallsFromWhileItsNameIsOutdated() throws Exception {
    jvm().run(Rollout.class, "127.0.0.1", OLD);
  }

  private ChildJvm jvm() throws Exception {
    return new ChildJvm(root)
        .hosts(hosts(OLD).toArray(String[]::new))
        .properties("sun.net.inetaddr.ttl=0");
  }

  private static List<String> hosts(String n3) {
    return List.of("127.0.0.11 n1.pods", "127.0.0.12 n2.pods", n3 + " n3.pods");
  }

  static final class Rollout {

    /** Takes the new address of n3, and the address that its name has afterwards. */
    public static void main(String[] args) throws Exception {
      Map<String, String> ips =
          new HashMap<>(Map.of("n1", "127.0.0.11", "n2", "127.0.0.12", "n3", OLD));
      List<Member> members =
          Stream.of("n1", "n2", "n3")
              .map(id -> new Member(id, id + ".pods", FreePorts.next()))
              .toList();
      try (StoreCluster cluster =
          new StoreCluster(
              "test",
              Path.of("data"),
              members,
              config ->
                  config
                      .withBindHost(ips.get(config.nodeId()))
                      .withCloseTimeout(LIMIT)
                      .withElectionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(4)))) {
        members.forEach(member ->
            cluster.start(member.id(), own -> own.withBootstrap(LocalDate.now(ZoneOffset.UTC))));
        Client client = new Client(1);
        client.open(cluster.leader(), Duration.ofMinutes(5));
        for (String leader : List.of("n1", "n2")) {
          awaitUntil(() -> get(cluster.leader().transferLeadership(leader), LIMIT));
          client.call(cluster.node(leader));
        }

        cluster.stop("n3");
        try (ServerSocketChannel silent = ServerSocketChannel.open()) {
          silent.bind(
              new InetSocketAddress(InetAddress.getByName(OLD), cluster.member("n3").port()),
              1_000);
          ips.put("n3", args[0]);
          Files.move(
              Files.write(Path.of("hosts.new"), hosts(args[1])),
              Path.of("hosts"),
              StandardCopyOption.ATOMIC_MOVE);
          cluster.start("n3");
          await("every member reports a failure tolerance of 1")
              .atMost(LIMIT.multipliedBy(2))
              .until(() -> cluster.nodes().stream().allMatch(node -> node.failureTolerance() == 1));
          OldAddress old = new OldAddress(silent, args[1].equals(OLD));
          var _ = old.acceptAll();

          // Both successors are possible: n1 either leads, or forwards its batch to n3.
          cluster.stop("n2");
          client.call(cluster.node("n1"));
          awaitUntil(() -> get(cluster.leader().transferLeadership("n1"), LIMIT));
          client.call(cluster.node("n1"));

          assertThat(old.acceptAll()).as("connections to the old address").isZero();
        }
      }
    }
  }

  /** Counts the connections to n3's old address. */
  private static final class OldAddress {

    private final ServerSocketChannel socket;
    private final boolean hasName;
    private int probes;

    OldAddress(ServerSocketChannel socket, boolean hasName) {
      this.socket = socket;
      this.hasName = hasName;
    }

    /**
     * Accepts all waiting connections. Members try an outdated name every 5 s, with a port probe
     * that sends nothing and then one channel. Those pairs do not count.
     */
    int acceptAll() throws IOException {
      // On a descheduled thread, a timed accept can time out although connections are waiting.
      socket.configureBlocking(false);
      int count = 0;
      while (true) {
        try (SocketChannel connection = socket.accept()) {
          if (connection == null) {
            return count;
          }
          if (hasName && closesWithoutData(connection.socket())) {
            probes++;
          } else if (probes > 0) {
            probes--;
          } else {
            count++;
          }
        }
      }
    }

    private static boolean closesWithoutData(Socket connection) throws IOException {
      connection.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
      try {
        return connection.getInputStream().read() < 0;
      } catch (SocketTimeoutException _) {
        return false;
      }
    }
  }
}
