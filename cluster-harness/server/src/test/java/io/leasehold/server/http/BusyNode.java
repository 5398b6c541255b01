package io.leasehold.server.http;

import static io.leasehold.testing.Proxies.proxy;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leasehold.Lease;
import io.leasehold.LeaseInspector;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseStatus;
import io.leasehold.server.HostPort;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP API over in-memory leases, in which a test makes requests wait. */
final class BusyNode implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final HttpNodes nodes = new HttpNodes();
  private final LeaseProvider leases = nodes.cluster.node("n1");
  private final List<Connection> connections = new ArrayList<>();
  private final Map<String, CompletableFuture<Void>> delays = new ConcurrentHashMap<>();
  private final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
  private final AtomicInteger delayed = new AtomicInteger();
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final NodeHttp http;
  private volatile boolean statusBlocks;

  BusyNode(HttpAccess access) {
    http =
        NodeHttp.start(
            HttpNodes.ANY_PORT,
            access,
            "n1",
            delaying(LeaseProvider.class, leases),
            delaying(MemberControl.class, nodes.control("n1")),
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
  }

  Routes routes() {
    return http.routes();
  }

  /** Reads a lease from the store. */
  Optional<LeaseStatus> find(String name) {
    return leases.inspector().find(name).toCompletableFuture().join();
  }

  /**
   * Sends copies of a request, and delays the result of the call that each of them makes. They stay
   * in progress, although their connections are closed.
   *
   * @return ends the delay
   */
  Runnable occupy(int copies, String token, String request, String method) throws IOException {
    CompletableFuture<Void> end = new CompletableFuture<>();
    for (int i = 0; i < copies; i++) {
      try (Connection connection = connect(token)) {
        delay(connection, request, "", method, end);
      }
    }
    return () -> end.complete(null);
  }

  /** Sends a request, and delays the result of its call of a method until {@code end}. */
  void delay(
      Connection from, String request, String body, String method, CompletableFuture<Void> end)
      throws IOException {
    int before = delayed.get();
    delays.put(method, end);
    from.send(request, body);
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(PATIENCE)
        .until(() -> delayed.get() > before);
  }

  /** Runs a task on the event loop before each call of a method. */
  void beforeCall(String method, Runnable task) {
    hooks.put(method, task);
  }

  /**
   * Blocks the event loop, and sends more copies of a request than it starts at once. Requests that
   * are sent before the returned task runs have to wait for their turns.
   */
  Runnable blockBehind(String token, String request, String body) throws IOException {
    return blockBehind(token, request, body, token);
  }

  /** Blocks the event loop with another token, for copies whose own may not read the status. */
  Runnable blockBehind(String token, String request, String body, String blockerToken)
      throws IOException {
    List<Connection> others = new ArrayList<>();
    for (int i = 0; i < 5 * RequestScheduler.SLICE_REQUESTS; i++) {
      others.add(connect(token));
    }
    statusBlocks = true;
    connect(blockerToken).send("GET /status", "");
    assertThat(blocked).succeedsWithin(PATIENCE);
    for (Connection other : others) {
      other.send(request, body);
    }
    return () -> unblocked.complete(null);
  }

  /** Returns once the node has read what was sent before, on any connection. */
  void awaitInput() throws IOException {
    connect("").close();
  }

  /** Returns a connection that the node has accepted. An empty token is not sent. */
  Connection connect(String token) throws IOException {
    Connection connection = new Connection(new Socket(HostPort.LOOPBACK, http.port()), token);
    connections.add(connection);
    assertThat(connection.call("GET /live", "")).startsWith("HTTP/1.1 200");
    return connection;
  }

  private <T> T delaying(Class<T> type, T target) {
    return proxy(
        type,
        (_, method, arguments) -> {
          if (statusBlocks && method.getName().equals("status")) {
            blocked.complete(null);
            unblocked.join();
          }
          hooks.getOrDefault(method.getName(), () -> {}).run();
          return delayIfWanted(method.getName(), method.invoke(target, arguments));
        });
  }

  private Object delayIfWanted(String method, Object result) {
    if (result instanceof Lease lease) {
      return delaying(Lease.class, lease);
    }
    if (result instanceof LeaseInspector inspector) {
      return delaying(LeaseInspector.class, inspector);
    }
    CompletableFuture<Void> end = delays.remove(method);
    if (end == null) {
      return result;
    }
    delayed.incrementAndGet();
    CompletionStage<?> late = end.thenCompose(_ -> (CompletionStage<?>) result);
    return late;
  }

  @Override
  public void close() throws IOException {
    unblocked.complete(null);
    for (Connection connection : connections) {
      connection.close();
    }
    http.close();
    nodes.close();
  }

  static final class Connection implements AutoCloseable {

    private final Socket socket;
    private final String authorization;

    Connection(Socket socket, String token) throws IOException {
      this.socket = socket;
      this.authorization = token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.setTcpNoDelay(true);
    }

    String call(String request, String body) throws IOException {
      send(request, body);
      return response();
    }

    /** Replaces the body's single quotes by double ones. */
    void send(String request, String body) throws IOException {
      String text =
          "%s HTTP/1.1\r\nHost: localhost\r\n%sContent-Length: %s\r\n\r\n%s"
              .formatted(request, authorization, body.length(), body.replace('\'', '"'));
      socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    String response() throws IOException {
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

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
