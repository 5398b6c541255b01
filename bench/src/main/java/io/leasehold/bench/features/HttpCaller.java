package io.leasehold.bench.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.LeaseInspector;
import io.leasehold.bench.compare.Contender;
import io.leasehold.bench.compare.MemberClient;
import io.leasehold.bench.compare.Site;
import io.leasehold.harness.process.JsonClient;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A client of Leasehold's HTTP API. Its leases are not renewed, and outlast a trial. */
public final class HttpCaller implements MemberClient {

  private static final HttpClient HTTP = JsonClient.newHttp().build();

  private final Scope streams = new Scope();
  private final JsonClient node;

  HttpCaller(int port) {
    node = JsonClient.of(HTTP, "http://" + Site.HOST + ":" + port);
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
  public boolean isHeld(String lease) {
    return get("/leases/" + lease).hasNonNull("holder");
  }

  void readCheckpoint(String lease) {
    var _ = get("/leases/" + lease + "?checkpoint=true").required("checkpoint");
  }

  @Override
  public int list(String prefix) {
    int count = 0;
    JsonNode page = MissingNode.getInstance();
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
    return get("/leases" + query);
  }

  @Override
  public void watch(String lease, Runnable onGrant) {
    InputStream events =
        streams.add(
            JsonClient.ok(
                Trial.await(node.get("/events?prefix=" + lease, BodyHandlers.ofInputStream()))));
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
    var _ = JsonClient.ok(Trial.await(node.get("/backup", BodyHandlers.ofFile(file))));
  }

  private JsonNode get(String path) {
    return JsonClient.json(Trial.await(node.get(path)));
  }

  private CompletionStage<JsonNode> post(String path, Map<String, String> fields) {
    return node.post("/leases/" + path, fields).thenApply(JsonClient::json);
  }

  /** Sends JSON. Other stores use this too, so that all pay for the same HTTP client. */
  public static CompletionStage<JsonNode> post(URI uri, Map<String, ?> fields) {
    return JsonClient.of(HTTP, uri.toString()).post("", fields).thenApply(JsonClient::json);
  }

  @Override
  public void close() {
    streams.close();
  }
}
