package io.leasehold.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.LeaseSettings;
import io.leasehold.LeaseStatus;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.tls.HttpsCertificate;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A waiter leaves the queue, however its caller goes away. */
final class DisconnectDetectorTest {

  private static final String PROBE =
      "GET /live HTTP/1.1\r\nHost: 127.0.0.1\r\nPadding: " + "x".repeat(70) + "\r\n\r\n";

  @AutoClose private final HttpNodes nodes = new HttpNodes();

  @BeforeEach
  void holdTheLease() {
    var lease =
        nodes.cluster.node("holder").lease(LeaseSettings.of("printer", "a", Duration.ofHours(1)));
    assertThat(lease.acquire().toCompletableFuture().join()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void waiterThatHasPipelinedRequestsLeaves(int requests) throws IOException {
    try (Socket caller = connect(nodes.address("n1"))) {
      queue(caller, PROBE.repeat(requests));
    }

    awaitWaiters(0);
  }

  @Test
  void waiterThatEndsItsTlsStreamLeavesThoughItsSocketStaysOpen() throws IOException {
    Path pem = HttpsFiles.DIRECTORY.resolve("first.pem");
    try (HttpsCertificate certificate =
        new HttpsCertificate(new TlsFiles(pem, pem, pem), System::nanoTime, Instant::now)) {
      certificate.start();
      HostPort at =
          nodes.startApi(
              "https", HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty()).withHttps(certificate));
      try (Socket socket =
          new Socket(at.host(), at.port()) {
            @Override
            public void shutdownOutput() {} // asyncio waits for the server's close_notify first
          }) {
        Socket caller =
            HttpsCertificate.trusting(HttpsFiles.CA)
                .getSocketFactory()
                .createSocket(socket, at.host(), at.port(), false);
        queue(caller, "");

        caller.shutdownOutput();

        awaitWaiters(0);
      }
    }
  }

  @Test
  void connectionsProbeForAVanishedHost() {
    CompletableFuture<Map<String, Object>> options = new CompletableFuture<>();
    try (HttpPort port = new HttpPort()) {
      port.listen(
          HttpNodes.ANY_PORT,
          new HttpPort.Service() {
            @Override
            public void admit(HttpServerRequest request) {}

            @Override
            public void serve(Exchange exchange) {
              options.complete(optionsOf(exchange.connection()));
              exchange.answer(Map.of());
            }
          });
      var _ = NodeClient.of(new HostPort(HostPort.LOOPBACK, port.port())).health();

      assertThat(options)
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(
              Map.of(
                  "SO_KEEPALIVE",
                  true,
                  "TCP_KEEPIDLE",
                  10,
                  "TCP_KEEPINTERVAL",
                  5,
                  "TCP_KEEPCOUNT",
                  3));
    }
  }

  private static Map<String, Object> optionsOf(Channel connection) {
    Map<String, Object> options = new HashMap<>();
    options.put("SO_KEEPALIVE", connection.config().getOption(ChannelOption.SO_KEEPALIVE));
    DisconnectDetector.KEEP_ALIVE
        .keySet()
        .forEach(key -> options.put(key.name(), connection.config().getOption(key)));
    return options;
  }

  private static Socket connect(HostPort at) throws IOException {
    return new Socket(at.host(), at.port());
  }

  private void queue(Socket caller, String pipelined) throws IOException {
    String body = "{\"owner\":\"b\",\"ttl\":\"1h\",\"renewal\":\"node\",\"wait\":\"1h\"}";
    String request =
        "POST /leases/printer/acquire HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(body.length(), body);
    caller.getOutputStream().write((request + pipelined).getBytes(UTF_8));
    awaitWaiters(1);
  }

  private void awaitWaiters(int count) {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () ->
                nodes
                    .cluster
                    .node("holder")
                    .inspector()
                    .find("printer")
                    .toCompletableFuture()
                    .join(),
            lease -> lease.map(LeaseStatus::waiters).equals(Optional.of(count)));
  }
}
