package io.leasehold.server.client;

import static java.util.Objects.requireNonNull;

import io.leasehold.server.HostPort;
import io.leasehold.server.wire.Wire;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends requests to one node, each with the token, and checks the responses. Immutable. */
record NodeTransport(
    HttpClient http, String scheme, HostPort at, Duration timeout, Optional<String> token) {

  NodeTransport withTimeout(Duration newTimeout) {
    return new NodeTransport(http, scheme, at, newTimeout, token);
  }

  NodeTransport withToken(String newToken) {
    return new NodeTransport(http, scheme, at, timeout, Optional.of(newToken));
  }

  HttpRequest.Builder request(String path) {
    return requestWithoutTimeout(path).timeout(timeout);
  }

  HttpRequest.Builder requestWithoutTimeout(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(scheme + "://" + at.uri().getRawAuthority() + path));
    token.ifPresent(known -> request.header("Authorization", "Bearer " + known));
    return request;
  }

  HttpRequest.Builder post(String path, Map<String, ?> body) {
    return request(path).POST(BodyPublishers.ofString(Wire.text(body)));
  }

  <T> CompletableFuture<T> get(String path, Class<T> type) {
    return call(request(path), type);
  }

  <T> CompletableFuture<T> call(HttpRequest.Builder request, Class<T> type) {
    return call(request, text -> Wire.read(text, type));
  }

  <T> CompletableFuture<T> call(HttpRequest.Builder request, Function<String, T> reader) {
    return call(
        request.build(),
        BodyHandlers.ofString(StandardCharsets.UTF_8),
        timeout,
        NodeResponses.JSON,
        reader);
  }

  /**
   * Sends a request.
   *
   * @param silenceMax the longest pause in the response's body
   */
  <T> CompletableFuture<T> call(
      HttpRequest request,
      BodyHandler<String> body,
      Duration silenceMax,
      String contentType,
      Function<String, T> reader) {
    CompletableFuture<HttpResponse<String>> sent =
        http.sendAsync(request, info -> new SilenceLimit<>(body.apply(info), at, silenceMax));
    CompletableFuture<T> result = new CompletableFuture<>();
    var unusedResponse =
        sent.whenComplete((response, failure) -> {
          if (failure != null) {
            result.completeExceptionally(NodeResponses.failure(at, failure));
          } else if (NodeResponses.isOk(response.statusCode(), response.headers(), contentType)) {
            try {
              result.complete(requireNonNull(reader.apply(response.body())));
            } catch (RuntimeException _) {
              result.completeExceptionally(NodeResponses.foreign(at, response.statusCode()));
            }
          } else {
            result.completeExceptionally(NodeResponses.rejection(at, response));
          }
        });
    var unusedCancel =
        result.whenComplete((_, _) -> {
          if (result.isCancelled()) {
            sent.cancel(true);
          }
        });
    return result;
  }

  /** Returns a query parameter, or nothing if its value is empty. */
  static String optional(String parameter, String text) {
    return text.isEmpty() ? "" : parameter + encoded(text);
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Omits the token. */
  @Override
  public String toString() {
    return scheme + "://" + at;
  }
}
