package io.leasehold.server;

import static org.awaitility.Awaitility.await;

import io.leasehold.raft.RemoteLeases;
import io.leasehold.raft.RemoteLeasesConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class GrpcEventLoopsTest {

  /** Fails if an upgrade of Ratis renames gRPC's threads or their group. */
  @Test
  void findsTheEventLoopOfARemoteClient() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName(HostPort.LOOPBACK))) {
      String seed = new HostPort(HostPort.LOOPBACK, silent.getLocalPort()).toString();
      RemoteLeases client = RemoteLeases.connect(RemoteLeasesConfig.of("test", seed));
      try (client) {
        var _ = client.health();
        await().until(() -> GrpcEventLoops.pause() > 0);
      }
    }
  }
}
