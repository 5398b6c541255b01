package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.LeaseProvider;
import io.leasehold.memory.InMemoryLeases;
import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeCallException;
import io.leasehold.server.client.NodeClient;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpAccessTest {

  private static final String TOKEN = "0123456789abcdef";
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final HttpNodes NODES = new HttpNodes();
  private static LeaseProvider leases;
  private static NodeHttp withToken;

  @BeforeAll
  static void start() {
    HostPort any = new HostPort(HostPort.LOOPBACK, 0);
    leases = InMemoryLeases.create();
    withToken =
        NodeHttp.start(
            any,
            HttpAccess.of(any, Optional.of(TOKEN)),
            "n1",
            leases,
            NODES.control("n1"),
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
  }

  @AfterAll
  static void close() {
    withToken.close();
    leases.close();
    NODES.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.1.2.3", "localhost", "[::1]"})
  void loopbackHostHeaderIsAccepted(String host) throws IOException {
    assertThat(get("Host: " + host + ":8081\r\n")).contains(" 200 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"evil.example", "127.0.0.1.evil.example", "10.0.0.1"})
  void dnsRebindingIsRejected(String host) throws IOException {
    assertThat(get("Host: " + host + "\r\n"))
        .contains(" 403 ", "\"field\":\"Host\"")
        .doesNotContain("evil");
  }

  @Test
  void onlyTheSameOriginIsAccepted() throws IOException {
    assertThat(get("Host: 127.0.0.1:8081\r\nOrigin: http://evil.example\r\n"))
        .contains(" 403 ", "\"field\":\"Origin\"");
    assertThat(get("Host: 127.0.0.1:8081\r\nOrigin: null\r\n")).contains(" 403 ");
    assertThat(get("Host: 127.0.0.1:8081\r\nOrigin: http://127.0.0.1:8081\r\n")).contains(" 200 ");
  }

  @Test
  void headNeedsNoToken() throws IOException {
    URI health = URI.create("http://127.0.0.1:" + withToken.port() + "/health");
    HttpURLConnection request = (HttpURLConnection) health.toURL().openConnection(Proxy.NO_PROXY);
    request.setRequestMethod("HEAD");

    assertThat(request.getResponseCode()).isEqualTo(200);
  }

  /** An image or frame is requested without an Origin header, and could trigger a backup. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors\r\n",
        "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate\r\n",
        "Sec-Fetch-Site: same-site\r\nSec-Fetch-Mode: no-cors\r\n"
      })
  void crossSiteEmbeddingIsRejected(String headers) throws IOException {
    assertThat(get("Host: 127.0.0.1:8081\r\n" + headers))
        .contains(" 403 ", "\"field\":\"Sec-Fetch-Site\"");
  }

  /** These must be accepted, because the web page of the {@code up} command links to its nodes. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sec-Fetch-Site: none\r\nSec-Fetch-Mode: navigate\r\n",
        "Sec-Fetch-Site: same-origin\r\nSec-Fetch-Mode: cors\r\n",
        "Sec-Fetch-Site: same-site\r\nSec-Fetch-Mode: navigate\r\n"
      })
  void directAndSameSiteNavigationIsAccepted(String headers) throws IOException {
    assertThat(get("Host: 127.0.0.1:8081\r\n" + headers)).contains(" 200 ");
  }

  private static String get(String headers) throws IOException {
    HostPort at = NODES.address("n1");
    try (Socket socket = new Socket(at.host(), at.port())) {
      socket.setSoTimeout(10_000);
      socket
          .getOutputStream()
          .write(
              ("GET /status HTTP/1.1\r\n" + headers + "Connection: close\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void readsAndChangesNeedTheToken() {
    NodeClient anonymous = NodeClient.of(new HostPort(HostPort.LOOPBACK, withToken.port()));

    assertThatThrownBy(() -> NodeClient.await(anonymous.list()))
        .hasMessageContaining("--token-file");
    assertThat(NodeClient.await(anonymous.withToken(TOKEN).list())).isEmpty();
    assertRejected(anonymous);
    assertRejected(anonymous.withToken(TOKEN + "0"));
    assertThat(
            NodeClient.await(anonymous.withToken(TOKEN).acquire("printer", "a", TTL, Duration.ZERO))
                .acquired())
        .isTrue();
    assertThatThrownBy(() -> NodeClient.await(anonymous.revoke("printer", null, "why", true)))
        .isInstanceOf(NodeCallException.class);
    NodeClient.await(anonymous.withToken(TOKEN).release("printer", "a"));
  }

  private static void assertRejected(NodeClient client) {
    assertThatThrownBy(() -> NodeClient.await(client.acquire("printer", "a", TTL, Duration.ZERO)))
        .isInstanceOf(NodeCallException.class)
        .hasMessageContaining("--token-file");
  }

  @Test
  void nonLoopbackAddressNeedsAToken() {
    HostPort everywhere = new HostPort("0.0.0.0", 8081);

    assertThatThrownBy(() -> HttpAccess.of(everywhere, Optional.empty()))
        .isInstanceOf(HttpStartException.class)
        .hasMessageContaining("--http-token-file");
    assertThat(HttpAccess.of(everywhere, Optional.of(TOKEN))).isNotNull();
  }
}
