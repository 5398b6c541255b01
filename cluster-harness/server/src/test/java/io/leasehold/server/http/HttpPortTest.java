package io.leasehold.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.HostPort;
import io.leasehold.server.client.NodeClient;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketServerExtensionHandler;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HttpPortTest {

  @Test
  void connectionHasNoHandlerForWebSockets() throws Exception {
    CompletableFuture<List<ChannelHandler>> handlers = new CompletableFuture<>();
    try (HttpPort port = new HttpPort()) {
      port.listen(
          HttpNodes.ANY_PORT,
          new HttpPort.Service() {
            @Override
            public void admit(HttpServerRequest request) {}

            @Override
            public void serve(Exchange exchange) {
              handlers.complete(List.copyOf(exchange.connection().pipeline().toMap().values()));
              exchange.answer(Map.of());
            }
          });
      var _ = NodeClient.of(new HostPort(HostPort.LOOPBACK, port.port())).health();

      assertThat(handlers.get(30, TimeUnit.SECONDS))
          .hasAtLeastOneElementOfType(HttpRequestDecoder.class)
          .doesNotHaveAnyElementsOfTypes(WebSocketServerExtensionHandler.class);
    }
  }
}
