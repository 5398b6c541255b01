package io.leasehold.server.client;

import static io.leasehold.server.client.NodeTransport.optional;

import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.Wire;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A request for a node's event stream. Immutable. */
record EventRequest(NodeTransport node, String prefix) {

  /** Completes when the stream ends. Cancelling the result closes the connection. */
  CompletableFuture<Void> send(Consumer<EventView> reader, Runnable onHeartbeat) {
    HttpRequest request =
        node.requestWithoutTimeout("/events" + optional("?prefix=", prefix))
            .header("Accept", "text/event-stream")
            .build();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    EventLines lines =
        new EventLines(
            json -> reader.accept(Wire.read(json, EventView.class)),
            onHeartbeat,
            ended::completeExceptionally);
    BodyHandler<String> body =
        info ->
            NodeResponses.isOk(info.statusCode(), info.headers(), NodeResponses.EVENTS)
                ? BodySubscribers.fromLineSubscriber(lines, _ -> "", StandardCharsets.UTF_8, null)
                : BodySubscribers.ofString(StandardCharsets.UTF_8);
    CompletableFuture<HttpResponse<String>> sent = node.http().sendAsync(request, body);
    var unusedResponse =
        sent.whenComplete((response, failure) -> {
          if (failure != null) {
            ended.completeExceptionally(NodeResponses.failure(node.at(), failure));
          } else if (NodeResponses.isOk(
              response.statusCode(), response.headers(), NodeResponses.EVENTS)) {
            ended.complete(null);
          } else {
            ended.completeExceptionally(NodeResponses.rejection(node.at(), response));
          }
        });
    var unusedCancel =
        ended.whenComplete((_, _) -> {
          if (ended.isCancelled()) {
            lines.cancel();
            sent.cancel(true);
          }
        });
    return ended;
  }
}
