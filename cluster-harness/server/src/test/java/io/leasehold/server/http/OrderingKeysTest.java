package io.leasehold.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.server.HostPort;
import io.leasehold.server.http.BusyNode.Connection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Keys are computed outside the time slice of {@link RequestScheduler}, so their cost must be
 * limited.
 */
final class OrderingKeysTest {

  @ParameterizedTest
  @CsvSource({"512, 256, true", "513, 256, false", "512, 257, false"})
  void onlyAValidNameAndOwnerHaveAnOrderingKey(int nameBytes, int ownerBytes, boolean hasKey) {
    String body = "{\"owner\":\"" + "o".repeat(ownerBytes) + "\"}";

    Optional<Owner> key =
        Owner.of(Optional.empty(), "n".repeat(nameBytes), RequestFields.of(body.getBytes(UTF_8)));

    assertThat(key.isPresent()).isEqualTo(hasKey);
  }

  @Test
  void pathOfAReadIsNotParsed() throws IOException {
    try (BusyNode node = new BusyNode(HttpAccess.of(HttpNodes.ANY_PORT, Optional.empty()))) {
      assertThat(node.routes().leaseToAcquireOrRelease(HttpMethod.GET, "/%zz")).isEmpty();
      assertThatThrownBy(() -> node.routes().leaseToAcquireOrRelease(HttpMethod.POST, "/%zz"))
          .isInstanceOf(Refusal.class);
    }
  }

  @Test
  void deniedRequestIsNotParsed() throws IOException {
    Recorder service = new Recorder();
    List<Connection> connections = new ArrayList<>();
    CompletableFuture<Void> sent = new CompletableFuture<>();
    try (HttpPort port = new HttpPort()) {
      port.listen(HttpNodes.ANY_PORT, service);
      for (int i = 0; i < 5 * RequestScheduler.SLICE_REQUESTS; i++) {
        connections.add(new Connection(new Socket(HostPort.LOOPBACK, port.port()), ""));
        connections.get(i).call("GET /permitted", "");
      }
      CompletableFuture<Void> blocked = new CompletableFuture<>();
      port.execute(() -> {
        blocked.complete(null);
        sent.join();
      });
      assertThat(blocked).succeedsWithin(Duration.ofSeconds(30));
      service.keyed.clear();

      for (int i = 0; i < connections.size(); i++) {
        connections.get(i).send(i % 2 == 0 ? "POST /permitted" : "POST /denied", "");
      }
      sent.complete(null);
      for (Connection connection : connections) {
        connection.response();
      }

      assertThat(service.keyed).containsOnly("/permitted");
    } finally {
      sent.complete(null);
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  private static final class Recorder implements HttpPort.Service {

    final List<String> keyed = new CopyOnWriteArrayList<>();

    @Override
    public void admit(HttpServerRequest request) {
      if (request.path().equals("/denied")) {
        throw HttpAccess.unauthorized(request.response());
      }
    }

    @Override
    public void serve(Exchange exchange) {
      exchange.answer(Map.of());
    }

    @Override
    public Optional<?> orderingKeyOf(HttpServerRequest request, Supplier<byte[]> body) {
      keyed.add(request.path());
      return Optional.empty();
    }
  }
}
