package io.leasehold.server.client;

import static io.leasehold.testing.Waits.awaitFailure;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node vanishes in the middle of a response, without closing the connection. */
final class StalledResponseTest {

  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  @TempDir private Path directory;
  @AutoClose private final ServerSocket server;
  private final NodeClient client;

  StalledResponseTest() throws IOException {
    server = new ServerSocket(0, 1, InetAddress.getByName(HostPort.LOOPBACK));
    server.setSoTimeout((int) WAIT_MAX.toMillis());
    client = NodeClient.of(new HostPort(HostPort.LOOPBACK, server.getLocalPort()));
  }

  @Test
  void stalledBackupFailsAndLeavesNeitherFileNorConnection() throws IOException {
    CompletableFuture<Path> saved =
        client.backup(directory.resolve("a.zip"), (_, _) -> {}, Duration.ofSeconds(1));
    try (Socket node = respondInPart(NodeResponses.ZIP)) {
      assertFailsAfterSilence(saved);

      await().untilAsserted(() -> assertThat(directory).isEmptyDirectory());
      assertThat(node.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void stalledListingFailsAfterTheRequestTimeout() throws IOException {
    // The timeout also applies to connecting, which is slow in a cold JVM.
    CompletableFuture<?> listed = client.withTimeout(Duration.ofSeconds(5)).list("", 1);
    try (Socket node = respondInPart(NodeResponses.JSON)) {
      assertFailsAfterSilence(listed);

      assertThat(node.getInputStream().read()).isEqualTo(-1);
    }
  }

  private static void assertFailsAfterSilence(CompletableFuture<?> response) {
    assertThat(awaitFailure(response, WAIT_MAX))
        .isInstanceOf(NodeCallException.class)
        .hasMessageContaining("sent nothing for");
  }

  private Socket respondInPart(String type) throws IOException {
    Socket node = server.accept();
    node.setSoTimeout((int) WAIT_MAX.toMillis());
    StringBuilder request = new StringBuilder();
    while (request.indexOf("\r\n\r\n") < 0) {
      request.append((char) node.getInputStream().readNBytes(1)[0]);
    }
    String part =
        "HTTP/1.1 200 OK\r\nContent-Type: %s\r\nContent-Length: 100\r\n\r\n[".formatted(type);
    node.getOutputStream().write(part.getBytes(US_ASCII));
    return node;
  }
}
