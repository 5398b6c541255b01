package io.leasehold.harness.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.LeaseProvider;
import io.leasehold.harness.HostPort;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that start in another order than they arrived, because the event loop is busy. */
final class OvertakenRequestsTest {

  private static final String ACQUIRE = "{\"owner\":\"a\",\"ttl\":\"1h\"}";
  private static final String RELEASE = "{\"owner\":\"a\"}";

  private final HttpNodes nodes = new HttpNodes();
  private final LeaseProvider leases = nodes.cluster.node("n1");
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> gate = new CompletableFuture<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final NodeHttp node =
      NodeHttp.start(
          HttpNodes.ANY_PORT,
          HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty()),
          "n1",
          leases,
          blockingStatus(),
          new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));

  /** Makes {@code GET /status} block the event loop until the gate opens. */
  private MemberControl blockingStatus() {
    MemberControl control = nodes.control("n1");
    return (MemberControl)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {MemberControl.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("status")) {
                blocked.complete(null);
                gate.join();
              }
              return method.invoke(control, arguments);
            });
  }

  @AfterEach
  void close() throws IOException {
    gate.complete(null);
    for (Socket socket : sockets) {
      socket.close();
    }
    node.close();
    nodes.close();
  }

  @Test
  void aReleaseDoesNotEndTheGrantOfALaterAcquire() throws IOException {
    Socket release = connect();
    Socket acquire = connect();
    List<Socket> others = new ArrayList<>();
    for (int i = 0; i < 5 * Turns.SLICE_REQUESTS; i++) {
      others.add(connect());
    }
    send(acquire, "POST /leases/job/acquire", ACQUIRE);
    assertThat(response(acquire)).contains("\"acquired\":true");
    send(connect(), "GET /status", "");
    assertThat(blocked).succeedsWithin(Duration.ofSeconds(30));

    for (Socket other : others) {
      send(other, "POST /leases/other/release", RELEASE);
    }
    send(release, "POST /leases/job/release", RELEASE);
    send(acquire, "POST /leases/job/acquire", ACQUIRE);
    gate.complete(null);

    assertThat(response(acquire)).contains("\"acquired\":true");
    assertThat(response(release)).startsWith("HTTP/1.1 503").contains("overtaken");
    assertThat(leases.inspector().find("job").toCompletableFuture().join()).isPresent();
  }

  /** Returns a connection that the server has accepted. */
  private Socket connect() throws IOException {
    Socket socket = new Socket(HostPort.LOOPBACK, node.port());
    sockets.add(socket);
    socket.setSoTimeout(30_000);
    socket.setTcpNoDelay(true);
    send(socket, "GET /unknown", "");
    assertThat(response(socket)).startsWith("HTTP/1.1 404");
    return socket;
  }

  private static void send(Socket socket, String request, String body) throws IOException {
    String text =
        "%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(request, body.length(), body);
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String response(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      assertThat(next).isNotNegative();
      head.append((char) next);
    }
    int length =
        Integer.parseInt(head.toString().replaceAll("(?is).*content-length: (\\d+).*", "$1"));
    return head + new String(in.readNBytes(length), UTF_8);
  }
}
