package io.leasehold.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.wire.ReleaseAnswer;
import io.leasehold.store.TlsFiles;
import io.leasehold.store.member.connections.HandshakeAdmission;
import io.leasehold.store.tls.HttpsCertificate;
import io.leasehold.testing.RecordedLog;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  @AutoClose private final HttpNodes nodes = new HttpNodes();
  @AutoClose private final RecordedLog log = RecordedLog.of(HttpsCertificate.class);
  @AutoClose private HttpsCertificate certificate;
  private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private SSLContext trust;
  private HostPort at;

  @BeforeEach
  void start() throws IOException {
    install("key", fixture("first"));
    install("chain", fixture("first"));
    Path chain = directory.resolve("chain");
    certificate =
        new HttpsCertificate(
            new TlsFiles(directory.resolve("key"), chain, chain),
            () -> now.toEpochMilli() * 1_000_000,
            () -> now);
    certificate.start();
    trust = HttpsCertificate.trusting(HttpsFiles.CA);
    at =
        nodes.startApi(
            "https", HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty()).withHttps(certificate));
  }

  @Test
  void invalidCertificateUpdatesAreIgnoredAndAValidOneIsLoaded() throws IOException {
    install("chain", fixture("renewed").substring(0, 200));
    assertKept("has no END line");
    install("chain", fixture("expired"));
    assertKept("does not match");
    install("key", fixture("expired"));
    assertKept("expired at 2020");

    try (SSLSocket established = connect()) {
      established.startHandshake();
      install("key", fixture("renewed"));
      install("chain", fixture("renewed"));

      await().until(() -> servedName().equals("CN=renewed"));
      assertThat(get(established, "")).contains(" 200 ");
    }
  }

  @Test
  void notYetValidCertificateIsLoadedOnceItBecomesValid() throws IOException {
    now = Instant.parse("2020-12-31T00:00:00Z");
    install("key", fixture("renewed"));
    install("chain", fixture("renewed"));
    assertKept("not valid before");

    now = Instant.parse("2021-01-02T00:00:00Z");

    await().until(() -> servedName().equals("CN=renewed"));
  }

  @Test
  void expiringCertificateIsLoggedAndDegradesHealth() {
    NodeClient client = NodeClient.ofHttps(at, trust);
    assertThat(client.health().join().state()).isEqualTo("READY");

    now = Instant.parse("2119-12-30T00:00:00Z");

    await().until(() -> log.warningsWith("valid until 2120").size() == 1);
    assertThat(client.health().join().state()).isEqualTo("DEGRADED");
  }

  @Test
  void originMustHaveTheSchemeOfThePort() throws IOException {
    assertThat(get(connect(), "Origin: https://127.0.0.1\r\n")).contains(" 200 ");
    assertThat(get(connect(), "Origin: http://127.0.0.1\r\n")).contains(" 403 ");
  }

  @Test
  void plaintextRequestsCauseOneWarning() throws IOException {
    try (RecordedLog malformed = RecordedLog.of(CountedWarning.class);
        RecordedLog vertx = RecordedLog.of("io.vertx")) {
      for (int i = 0; i < 3; i++) {
        assertThat(NodeClient.of(at).isHealthy()).isFalse();
      }

      assertThat(servedName()).isEqualTo("CN=first");
      assertThat(malformed.warningsWith("https://")).hasSize(1);
      assertThat(vertx.messages()).isEmpty();
    }
  }

  @Test
  void connectionsWithoutAHandshakeCountTowardTheLimit() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try (RecordedLog limit = RecordedLog.of(Connections.class)) {
      for (int i = 0; i < Connections.OPEN_MAX + 1; i++) {
        silent.add(new Socket(at.host(), at.port()));
      }

      assertThat(servedName()).isEqualTo("CN=first");
      assertThat(limit.warningsWith("limit")).hasSize(1);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void slowHandshakeDelaysNoEstablishedConnection() throws Exception {
    SlowKeys keys = new SlowKeys();
    SSLContext slow = SSLContext.getInstance("TLS");
    slow.init(new KeyManager[] {keys}, new TrustManager[0], null);
    try (HttpPort port = new HttpPort()) {
      port.useTls(List.of(certificate.context(), slow).iterator()::next, () -> false);
      port.listen(HttpNodes.ANY_PORT, new AlwaysOk());
      NodeClient established = NodeClient.ofHttps(new HostPort(at.host(), port.port()), trust);
      established.release("a", "me").join();
      try {
        var _ = NodeClient.ofHttps(established.at(), trust).health();
        assertThat(keys.entered).succeedsWithin(TIMEOUT);

        assertThat(established.release("a", "me")).succeedsWithin(TIMEOUT);
      } finally {
        keys.resumed.complete(null);
      }
    }
  }

  @Test
  void waitingHandshakesAndTheirInputAreLimited() throws Exception {
    SlowKeys keys = new SlowKeys();
    SSLContext slow = SSLContext.getInstance("TLS");
    slow.init(new KeyManager[] {keys}, new TrustManager[0], null);
    SSLEngine client = trust.createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), hello);
    List<Socket> callers = new ArrayList<>();
    try (HttpPort port = new HttpPort();
        RecordedLog errors = RecordedLog.of(CountedWarning.class)) {
      port.useTls(() -> slow, () -> false);
      port.listen(HttpNodes.ANY_PORT, new AlwaysOk());
      try {
        for (int i = 0; i < 600; i++) { // more than four threads and their queue take
          callers.add(new Socket(at.host(), port.port()));
          callers.get(i).getOutputStream().write(hello.array(), 0, hello.position());
          CompletableFuture.runAsync(() -> {}, port).join(); // keeps the port in step
        }
        Socket last = callers.get(599);
        last.setSoTimeout((int) TIMEOUT.toMillis());
        assertThat(last.getInputStream().readAllBytes()).isEqualTo(HandshakeAdmission.busyAlert());

        callers.get(10).getOutputStream().write(new byte[HandshakeAdmission.BYTES_MAX + 1]);
        await().until(() -> !errors.warningsWith("too much input").isEmpty());
      } finally {
        for (Socket caller : callers) {
          caller.close();
        }
        keys.resumed.complete(null);
      }
    }
  }

  @ParameterizedTest(name = "renewals are late: {0}")
  @ValueSource(booleans = {false, true})
  void handshakesWaitForABusyEventLoopOrLateRenewals(boolean late) throws Exception {
    SlowKeys keys = new SlowKeys();
    SSLContext slow = SSLContext.getInstance("TLS");
    slow.init(new KeyManager[] {keys}, new TrustManager[0], null);
    SSLEngine client = trust.createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), hello);
    List<Socket> callers = new ArrayList<>();
    CompletableFuture<Void> idle = new CompletableFuture<>();
    try (HttpPort port = new HttpPort()) {
      port.useTls(() -> slow, () -> late);
      port.listen(HttpNodes.ANY_PORT, new AlwaysOk());
      try {
        for (int i = 0; i < 60; i++) {
          callers.add(new Socket(at.host(), port.port()));
          callers.get(i).getOutputStream().write(hello.array(), 0, hello.position());
          CompletableFuture.runAsync(() -> {}, port::afterNextRead).join();
        }
        if (!late) {
          port.execute(idle::join);
        }
        keys.resumed.complete(null);

        await().during(Duration.ofSeconds(late ? 2 : 1)).until(() -> keys.handshakes.size() < 30);
      } finally {
        keys.resumed.complete(null);
        idle.complete(null);
        for (Socket caller : callers) {
          caller.close();
        }
      }
    }
  }

  private void assertKept(String cause) throws IOException {
    await(cause).until(() -> !log.warningsWith(cause).isEmpty());
    assertThat(servedName()).isEqualTo("CN=first");
  }

  /** Also sends a request, so that the client gets a ticket with which it tries to resume. */
  private String servedName() throws IOException {
    try (SSLSocket socket = connect()) {
      String name = socket.getSession().getPeerPrincipal().getName();
      assertThat(get(socket, "")).contains(" 200 ");
      return name;
    }
  }

  private SSLSocket connect() throws IOException {
    Socket socket = trust.getSocketFactory().createSocket(at.host(), at.port());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return (SSLSocket) socket;
  }

  private static String get(Socket socket, String headers) throws IOException {
    try (socket) {
      String request = "GET /status HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n";
      socket.getOutputStream().write((request + headers + "\r\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String fixture(String name) throws IOException {
    return Files.readString(HttpsFiles.DIRECTORY.resolve(name + ".pem"));
  }

  private void install(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name), text);
  }

  private static final class AlwaysOk implements HttpPort.Service {
    @Override
    public void admit(HttpServerRequest request) {}

    @Override
    public void serve(Exchange exchange) {
      exchange.answer(new ReleaseAnswer(true));
    }
  }

  /** Blocks a handshake where it selects its key. */
  private static final class SlowKeys extends X509ExtendedKeyManager {
    final Set<SSLEngine> handshakes = ConcurrentHashMap.newKeySet();
    final CompletableFuture<String> entered = new CompletableFuture<>();
    final CompletableFuture<String> resumed = new CompletableFuture<>();

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      handshakes.add(engine);
      entered.complete(type);
      return resumed.join();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      throw new UnsupportedOperationException();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      throw new UnsupportedOperationException();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      throw new UnsupportedOperationException();
    }
  }
}
