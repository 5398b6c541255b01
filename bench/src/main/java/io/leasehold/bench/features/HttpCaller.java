package io.leasehold.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.LeaseInspector;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.Site;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A client of Leasehold's HTTP API. Its leases are not renewed, and outlast a trial. */
public final class HttpCaller implements MemberClient {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Scope streams = new Scope();
  private final String root;

  HttpCaller(int port) {
    root = "http://" + Site.HOST + ":" + port;
  }

  @Override
  public Contender contender(String lease) {
    return new Contender() {
      private volatile String holdId = "";

      @Override
      public CompletionStage<Boolean> acquire() {
        return acquire(Duration.ZERO);
      }

      @Override
      public CompletionStage<Boolean> acquire(Duration maxWait) {
        String wait = maxWait.toSeconds() + "s";
        return post(
                lease + "/acquire",
                Map.of("owner", "http", "ttl", "2m", "renewal", "caller", "wait", wait))
            .thenApply(response -> {
              holdId = response.path("holdId").asString();
              return response.required("acquired").asBoolean();
            });
      }

      @Override
      public CompletionStage<?> release() {
        return post(lease + "/release", Map.of("holdId", holdId));
      }
    };
  }

  @Override
  public void read(String lease) {
    var _ = Trial.await(json(request("/leases/" + lease)));
  }

  @Override
  public int list(String prefix) {
    int count = 0;
    JsonNode page = JSON.createArrayNode();
    do {
      String after = count == 0 ? "" : page.get(page.size() - 1).required("name").asString();
      page = page(prefix, after);
      count += page.size();
    } while (page.size() == LeaseInspector.PAGE_SIZE_MAX);
    return count;
  }

  @Override
  public int contenders(String name) {
    return 1 + page(name, "").required(0).required("waiters").asInt();
  }

  private JsonNode page(String prefix, String after) {
    String query =
        "?limit=%d&prefix=%s&after=%s".formatted(LeaseInspector.PAGE_SIZE_MAX, prefix, after);
    return Trial.await(json(request("/leases" + query)));
  }

  @Override
  public void watch(String lease, Runnable onGrant) {
    InputStream events =
        streams.add(
            Trial.await(send(request("/events?prefix=" + lease), BodyHandlers.ofInputStream())));
    // The reader fails when the stream is closed. An earlier failure shows as missing events.
    var _ =
        streams.fork(
            1,
            1,
            _ ->
                new BufferedReader(new InputStreamReader(events, UTF_8))
                    .lines()
                    .filter(line -> line.startsWith("data") && line.contains("\"granted\""))
                    .forEach(_ -> onGrant.run()));
  }

  @Override
  public void backup(Path file) {
    var _ = Trial.await(send(request("/backup"), BodyHandlers.ofFile(file)));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(root + path));
  }

  private CompletionStage<JsonNode> post(String path, Map<String, String> fields) {
    return post(URI.create(root + "/leases/" + path), fields);
  }

  /** Sends JSON. Other stores use this too, so that all pay for the same HTTP client. */
  public static CompletionStage<JsonNode> post(URI uri, Map<String, ?> fields) {
    return json(
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(JSON.valueToTree(fields).toString())));
  }

  private static CompletionStage<JsonNode> json(HttpRequest.Builder request) {
    return send(request, BodyHandlers.ofString()).thenApply(JSON::readTree);
  }

  private static <T> CompletionStage<T> send(HttpRequest.Builder request, BodyHandler<T> body) {
    return HTTP.sendAsync(request.build(), body)
        .thenApply(response -> {
          if (response.statusCode() != 200) {
            throw new IllegalStateException(response + " " + response.body());
          }
          return response.body();
        });
  }

  @Override
  public void close() {
    streams.close();
  }
}
