package io.leasehold.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.leasehold.LeaseProvider;
import io.leasehold.LeaseSettings;
import io.leasehold.internal.provider.TimedOwner;
import io.leasehold.server.client.NodeClient;
import io.leasehold.server.http.HttpNodes;
import io.leasehold.server.wire.ErrorView;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.Wire;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class WatchCommandTest {

  private static final Duration TTL = Duration.ofSeconds(3);

  private final HttpNodes nodes = new HttpNodes();
  private final String http = "--http=" + nodes.address("n1");

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void printsALineForEachEvent() {
    try (Watching watch = new Watching(http, "printer")) {
      watch.awaitOutput("n1 is the leader, term 3");
      NodeClient.await(nodes.client("n2").acquire("other", "b", TTL, Duration.ZERO));
      NodeClient.await(nodes.client("n1").acquire("printer", "a", TTL, Duration.ZERO));
      NodeClient.await(nodes.client("n2").revoke("printer", null, "for a test", false));

      watch.awaitOutput(
          "  \"printer\" granted to a on n1, token 2\n",
          "  \"printer\" revoked from a on n1, token 2\n");
      watch.awaitOutput("\"printer\" lost by a on n1, token 2: REVOKED, ");
      assertThat(watch.out()).doesNotContain("other");
      assertThat(watch.err()).isEmpty();
    }
  }

  @Test
  void newExpiryOfATimedLeaseIsNotShownAsATakeover() throws IOException {
    String owner = TimedOwner.of("a", 7);
    String line =
        "data: {\"event\":\"%s\",\"name\":\"report\",\"owner\":\"%s\",\"node\":\"n1\",\"fencingToken\":%s}\n\n";
    String events =
        line.formatted("taken-over", owner, 1)
            + line.formatted("granted", owner, 2)
            + line.formatted("taken-over", owner, 2)
            + line.formatted("granted", "b", 3);
    HttpHandler stream =
        exchange -> {
          sendLeader(exchange, 1);
          exchange.getResponseBody().write(events.getBytes(StandardCharsets.UTF_8));
          exchange.getResponseBody().flush();
        };
    try (FakeServer server = new FakeServer(stream);
        Watching text = new Watching("--http=" + server.address());
        Watching json = new Watching("--http=" + server.address(), "--json")) {
      text.awaitOutput("token 2 (new expiry of a timed lease)", "taken over from", "granted to b");
      assertThat(text.out()).containsOnlyOnce("taken over");
      json.awaitOutput("taken-over", "granted", "taken-over", "granted");
    }
  }

  @Test
  void printsJsonOnRequest() {
    try (Watching watch = new Watching(http, "--json")) {
      watch.awaitOutput("\n");

      assertThat(watch.out().lines().findFirst().orElseThrow())
          .matches(
              "\\{\"time\":\"[0-9-]{10}T[0-9:.]{8,12}Z\",\"event\":\"leader\",\"leader\":\"n1\",\"term\":3}");
    }
  }

  @Test
  void reconnectsAndReportsTheGap() throws IOException {
    AtomicLong requests = new AtomicLong();
    HttpHandler restarting =
        exchange -> {
          long request = requests.incrementAndGet();
          if (request == 2) {
            exchange.sendResponseHeaders(503, -1);
          } else {
            sendLeader(exchange, request);
          }
          if (request < 3) {
            exchange.close();
          }
        };
    try (FakeServer server = new FakeServer(restarting);
        Watching watch = new Watching("--http=" + server.address())) {
      watch.awaitOutput("term 1", "may have missed events", "term 3");

      assertThat(watch.out()).hasLineCount(3);
      assertThat(watch.err())
          .isEqualTo(
              "leasehold watch: lost the connection to " + server.address() + "; reconnecting\n");
    }
  }

  /** A node in the client role sends only heartbeats while no lease is held. */
  @Test
  void reportsEachRestartOfANodeThatSendsOnlyHeartbeats() throws IOException {
    AtomicLong requests = new AtomicLong();
    HttpHandler restarting =
        exchange -> {
          exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write(": heartbeat\n\n".repeat(2).getBytes(StandardCharsets.UTF_8));
          exchange.getResponseBody().flush();
          if (requests.incrementAndGet() < 3) {
            exchange.close();
          }
        };
    try (FakeServer server = new FakeServer(restarting);
        Watching watch = new Watching("--http=" + server.address())) {
      watch.awaitOutput("the watch resumed", "the watch resumed");

      assertThat(watch.out()).hasLineCount(2);
      assertThat(watch.err().lines()).hasSize(2).allMatch(line -> line.endsWith("reconnecting"));
    }
  }

  @Test
  void printsTheHolderOfANameAmongMoreLeasesThanAStreamBuffers() {
    LeaseProvider leases = nodes.cluster.node("other");
    for (int i = 0; i < 5_000; i++) {
      var _ = leases.lease(LeaseSettings.of("a".repeat(500) + i, "b", TTL)).acquire();
    }
    NodeClient.await(nodes.client("n1").acquire("printer", "a", TTL, Duration.ZERO));
    NodeClient.await(nodes.client("n1").acquire("printer-2", "a", TTL, Duration.ZERO));

    try (Watching watch = new Watching(http, "printer")) {
      watch.awaitOutput("\"printer\" is held by a on n1");
      NodeClient.await(nodes.client("n1").release("printer", "a"));

      watch.awaitOutput("\"printer\" released by a");
      assertThat(watch.out()).doesNotContain("printer-2", "missed");
    }
  }

  @Test
  void reportsOnceThatTheNodeNowRejectsTheToken() throws IOException {
    AtomicLong requests = new AtomicLong();
    HttpHandler restarting =
        exchange -> {
          long request = requests.incrementAndGet();
          if (request == 2 || request == 3) {
            exchange.sendResponseHeaders(401, 0);
            String error = Wire.text(new ErrorView("invalid", "Authorization", "wrong token"));
            exchange.getResponseBody().write(error.getBytes(StandardCharsets.UTF_8));
          } else {
            sendLeader(exchange, request);
          }
          exchange.close();
        };
    try (FakeServer server = new FakeServer(restarting);
        Watching watch = new Watching("--http=" + server.address())) {
      watch.awaitOutput("term 4");

      assertThat(watch.err()).containsOnlyOnce("wrong token");
    }
  }

  @Test
  void reconnectsWhenTheStreamFallsSilent() throws IOException, InterruptedException {
    AtomicLong requests = new AtomicLong();
    try (FakeServer server =
            new FakeServer(exchange -> sendLeader(exchange, requests.incrementAndGet()));
        HttpEvents events =
            new HttpEvents(NodeClient.of(server.address()), "", _ -> {}, Duration.ofSeconds(2))) {
      assertThat(List.of(events.next(), events.next(), events.next()))
          .map(EventView::event)
          .containsExactly("leader", "resumed", "leader");
    }
  }

  private static void sendLeader(HttpExchange exchange, long term) throws IOException {
    String frame = "data: " + Wire.text(EventView.leader("n1", term)) + "\n\n";
    exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write(frame.getBytes(StandardCharsets.UTF_8));
    exchange.getResponseBody().flush();
  }

  @Test
  void exitsWhenStdoutCloses() {
    CommandLine commandLine = LeaseholdCommand.commandLine();
    commandLine.setOut(new PrintWriter(new Head(), true));

    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(() -> commandLine.execute("watch", http));

    assertThat(code).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(0);
  }

  /** Fails like stdout after the reader of its pipe, such as {@code head}, has exited. */
  private static final class Head extends Writer {

    @Override
    public void write(char[] text, int offset, int length) throws IOException {
      throw new IOException("Broken pipe");
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
