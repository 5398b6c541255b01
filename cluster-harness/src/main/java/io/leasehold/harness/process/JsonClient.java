package io.leasehold.harness.process;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends any HTTP request to one server, where {@code NodeClient} has no method for it or the status
 * is of interest. It uses no other class of ours, so it also runs beside an earlier release's jar.
 * Immutable.
 *
 * @param root the URL that precedes each path
 * @param headers sent with each request
 * @param timeout limits the wait for a response's headers
 */
public record JsonClient(
    HttpClient http, String root, Map<String, String> headers, Duration timeout) {

  /** Creates a client with connections of its own, and a timeout of two minutes. */
  public static JsonClient of(String root) {
    return of(newHttp().build(), root);
  }

  /** Like {@link #of(String)}, with shared connections. */
  public static JsonClient of(HttpClient http, String root) {
    return new JsonClient(http, root, Map.of(), Duration.ofMinutes(2));
  }

  /** Returns the settings for direct HTTP/1.1 connections. */
  public static HttpClient.Builder newHttp() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .proxy(HttpClient.Builder.NO_PROXY);
  }

  public JsonClient withHeaders(Map<String, String> others) {
    return new JsonClient(http, root, others, timeout);
  }

  public JsonClient withTimeout(Duration other) {
    return new JsonClient(http, root, headers, other);
  }

  public CompletableFuture<HttpResponse<String>> get(String path) {
    return get(path, BodyHandlers.ofString());
  }

  public <T> CompletableFuture<HttpResponse<T>> get(String path, BodyHandler<T> body) {
    return send(request(path), body);
  }

  /** Posts a text as it is, or any other object as JSON. */
  public CompletableFuture<HttpResponse<String>> post(String path, Object body) {
    String text =
        body instanceof String plain ? plain : JsonMapper.shared().writeValueAsString(body);
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(text)),
        BodyHandlers.ofString());
  }

  /** Returns the JSON body of a response, which must have status 200. */
  public static JsonNode json(HttpResponse<String> response) {
    return JsonMapper.shared().readTree(ok(response));
  }

  /** Returns the body of a response, which must have status 200. */
  public static <T> T ok(HttpResponse<T> response) {
    if (response.statusCode() != 200) {
      throw new IllegalStateException(
          response.uri() + " returned " + response.statusCode() + ": " + response.body());
    }
    return response.body();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(root + path)).timeout(timeout);
  }

  private <T> CompletableFuture<HttpResponse<T>> send(
      HttpRequest.Builder request, BodyHandler<T> body) {
    headers.forEach(request::setHeader);
    return http.sendAsync(request.build(), body);
  }
}
