package io.leasehold.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.StoreCluster.Client;
import io.leasehold.store.core.BatchReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BindPortIT {

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @Test
  void memberBehindAPortMappingServes(@TempDir Path root) throws IOException {
    int bindPort = FreeMembers.named("n1").port();
    try (ServerSocket mapped = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      List<Member> members =
          List.of(new Member("n1", "127.0.0.1", mapped.getLocalPort()), FreeMembers.named("n2"));
      try (StoreNode n1 =
              StoreNode.start(
                  StoreConfig.of("c", "n1", members, root.resolve("n1")).withBindPort(bindPort));
          StoreNode n2 = StoreNode.start(StoreConfig.of("c", "n2", members, root.resolve("n2")))) {
        threads.execute(() -> forward(mapped, bindPort));

        assertThat(new Client(1).open(n1, StoreCluster.LIMIT).status())
            .isEqualTo(BatchReply.Status.APPLIED);
        assertThat(n2.status().members()).containsExactlyInAnyOrderElementsOf(members);
      }
    } finally {
      threads.shutdown();
    }
  }

  private void forward(ServerSocket from, int port) {
    try {
      while (true) {
        Socket outside = from.accept();
        Socket inside = new Socket(from.getInetAddress(), port);
        threads.execute(() -> copy(outside, inside));
        threads.execute(() -> copy(inside, outside));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // Either side has disconnected.
    }
  }
}
