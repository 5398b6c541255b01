package io.leasehold.harness.client;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.leasehold.harness.DurationNotation;
import io.leasehold.harness.HostPort;
import io.leasehold.harness.wire.AcquireAnswer;
import io.leasehold.harness.wire.DigestView;
import io.leasehold.harness.wire.ErrorView;
import io.leasehold.harness.wire.EventView;
import io.leasehold.harness.wire.HandleView;
import io.leasehold.harness.wire.HealthView;
import io.leasehold.harness.wire.LeaseRow;
import io.leasehold.harness.wire.ReleaseAnswer;
import io.leasehold.harness.wire.RevokeAnswer;
import io.leasehold.harness.wire.SnapshotAnswer;
import io.leasehold.harness.wire.StatusView;
import io.leasehold.harness.wire.TransferAnswer;
import io.leasehold.harness.wire.Wire;
import io.leasehold.raft.ClusterAdmin;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A typed client for one node's HTTP API. Futures fail with {@link NodeCallException}, and
 * cancelling one closes its connection. Thread-safe.
 */
public final class NodeClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(10);
  private static final int PAGE_SIZE = 1_000;

  private final HttpClient http;
  private final HostPort at;
  private final Duration timeout;
  private final Optional<String> token;

  private NodeClient(HttpClient http, HostPort at, Duration timeout, Optional<String> token) {
    this.http = http;
    this.at = at;
    this.timeout = timeout;
    this.token = token;
  }

  /** Creates a client without connecting. */
  public static NodeClient of(HostPort at) {
    return of(newHttp(), at);
  }

  /** Creates a client that shares an HTTP client. */
  public static NodeClient of(HttpClient http, HostPort at) {
    return new NodeClient(http, at, TIMEOUT, Optional.empty());
  }

  /** Creates an HTTP client with the settings of {@link #of(HostPort)}. */
  public static HttpClient newHttp() {
    return HttpClient.newBuilder()
        .proxy(HttpClient.Builder.NO_PROXY)
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(3))
        .build();
  }

  /** Returns a copy with another request timeout. An acquire adds its wait to it. */
  public NodeClient withTimeout(Duration newTimeout) {
    return new NodeClient(http, at, newTimeout, token);
  }

  /** Returns a copy that sends a bearer token. */
  public NodeClient withToken(String newToken) {
    return new NodeClient(http, at, timeout, Optional.of(newToken));
  }

  /** Returns the node's address. */
  public HostPort at() {
    return at;
  }

  /** Acquires a lease, queueing for at most {@code wait}. */
  public CompletableFuture<AcquireAnswer> acquire(
      String name, String owner, Duration ttl, Duration wait) {
    return acquire(name, owner, ttl, wait, false);
  }

  /** Acquires a lease, optionally reclaiming it from an earlier process of the same owner. */
  public CompletableFuture<AcquireAnswer> acquire(
      String name, String owner, Duration ttl, Duration wait, boolean reclaim) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("owner", owner);
    body.put("ttl", DurationNotation.of(ttl));
    body.put("wait", DurationNotation.of(wait));
    body.put("reclaim", reclaim);
    HttpRequest request =
        request(lease(name) + "/acquire")
            .timeout(timeout.plus(wait))
            .POST(BodyPublishers.ofString(Wire.text(body)))
            .build();
    return call(request, text -> Wire.read(text, AcquireAnswer.class));
  }

  /** Releases a lease that this node holds for the owner. */
  public CompletableFuture<ReleaseAnswer> release(String name, String owner) {
    HttpRequest request =
        request(lease(name) + "/release")
            .POST(BodyPublishers.ofString(Wire.text(Map.of("owner", owner))))
            .build();
    return call(request, text -> Wire.read(text, ReleaseAnswer.class));
  }

  /** Returns an owner's local view of a lease on this node. */
  public CompletableFuture<HandleView> find(String name, String owner) {
    return call(
        request(lease(name) + "?owner=" + encoded(owner)).build(),
        text -> Wire.read(text, HandleView.class));
  }

  /** Returns the store's view of a lease. */
  public CompletableFuture<LeaseRow> find(String name) {
    return call(request(lease(name)).build(), text -> Wire.read(text, LeaseRow.class));
  }

  /** Lists all held leases. Each page is read at a separate moment. */
  public CompletableFuture<List<LeaseRow>> list() {
    return listPrefix("")
        .exceptionallyCompose(
            failure ->
                NodeResponses.failure(at, failure).status()
                        == 400 // An older node rejects the paging parameters.
                    ? rows("/leases")
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Lists one page of held leases in name order.
   *
   * @param after the last name of the previous page; empty for the first page
   */
  public CompletableFuture<List<LeaseRow>> list(String after, int limit) {
    return page("", after, limit);
  }

  /** Lists the held leases whose names start with a prefix, page by page. */
  public CompletableFuture<List<LeaseRow>> listPrefix(String prefix) {
    return page(prefix, "", PAGE_SIZE)
        .thenCompose(first -> collect(prefix, first, new ArrayList<>()));
  }

  private CompletableFuture<List<LeaseRow>> page(String prefix, String after, int limit) {
    return rows(
        "/leases?limit=" + limit + optional("&after=", after) + optional("&prefix=", prefix));
  }

  private static String optional(String parameter, String text) {
    return text.isEmpty() ? "" : parameter + encoded(text);
  }

  private CompletableFuture<List<LeaseRow>> collect(
      String prefix, List<LeaseRow> page, List<LeaseRow> all) {
    all.addAll(page);
    return page.size() < PAGE_SIZE
        ? CompletableFuture.completedFuture(List.copyOf(all))
        : page(prefix, page.get(page.size() - 1).name(), PAGE_SIZE)
            .thenCompose(next -> collect(prefix, next, all));
  }

  private CompletableFuture<List<LeaseRow>> rows(String path) {
    return call(request(path).build(), text -> List.of(Wire.read(text, LeaseRow[].class)));
  }

  /**
   * Revokes a lease.
   *
   * @param token the fencing token of the hold to revoke; null for the current hold
   */
  public CompletableFuture<RevokeAnswer> revoke(
      String name, @Nullable Long token, String reason, boolean unsafe) {
    String query =
        "?reason="
            + encoded(reason)
            + (token == null ? "" : "&token=" + token)
            + (unsafe ? "&unsafe=true" : "");
    return call(
        request(lease(name) + query).DELETE().build(), text -> Wire.read(text, RevokeAnswer.class));
  }

  /** Returns the node's view of itself and the cluster. */
  public CompletableFuture<StatusView> status() {
    return call(request("/status").build(), text -> Wire.read(text, StatusView.class));
  }

  /** Checks how many more voters can fail: -1 without a quorum. An older node rejects this. */
  public CompletableFuture<OptionalInt> failureTolerance() {
    return call(
            request("/status?tolerance=true").build(),
            text -> Wire.read(text, JsonNode.class).path("failureTolerance"))
        .thenApply(field -> field.isInt() ? OptionalInt.of(field.intValue()) : OptionalInt.empty());
  }

  /** Transfers leadership to a member. */
  public CompletableFuture<TransferAnswer> transfer(String to) {
    HttpRequest request =
        request("/transfer").POST(BodyPublishers.ofString(Wire.text(Map.of("to", to)))).build();
    return call(request, text -> Wire.read(text, TransferAnswer.class));
  }

  /** Adds a member, and returns the resulting status. */
  public CompletableFuture<StatusView> addMember(String id, String address) {
    HttpRequest request =
        request("/members")
            .timeout(MEMBERSHIP_TIMEOUT)
            .POST(BodyPublishers.ofString(Wire.text(Map.of("id", id, "address", address))))
            .build();
    return call(request, text -> Wire.read(text, StatusView.class));
  }

  /** Removes a member, and returns the resulting status. */
  public CompletableFuture<StatusView> removeMember(String id) {
    return call(
        request("/members/" + encoded(id)).timeout(MEMBERSHIP_TIMEOUT).DELETE().build(),
        text -> Wire.read(text, StatusView.class));
  }

  /** Takes a snapshot on the node. */
  public CompletableFuture<SnapshotAnswer> snapshot() {
    return call(
        request("/snapshot").POST(BodyPublishers.noBody()).build(),
        text -> Wire.read(text, SnapshotAnswer.class));
  }

  /**
   * Downloads a backup.
   *
   * @param file must not exist
   */
  public CompletableFuture<Path> backup(Path file) {
    return backup(file, (written, total) -> {});
  }

  /** Like {@link #backup(Path)}, and reports the progress of the download. */
  public CompletableFuture<Path> backup(Path file, ClusterAdmin.Progress progress) {
    return call(
        request("/backup").timeout(BACKUP_TIMEOUT).build(),
        new BackupDownload(file, progress),
        NodeResponses.ZIP,
        Path::of);
  }

  /** Returns the replica's digest at an index, or at a later one if it is already past it. */
  public CompletableFuture<DigestView> digestAt(long index) {
    return call(request("/digest?at=" + index).build(), text -> Wire.read(text, DigestView.class));
  }

  /** Returns the node's health; fails if it is not serving. */
  public CompletableFuture<HealthView> health() {
    return call(request("/health").build(), text -> Wire.read(text, HealthView.class));
  }

  /** Waits for {@link #health()}. Returns false if the node is not serving or does not respond. */
  public boolean isHealthy() {
    try {
      return await(health()).healthy();
    } catch (NodeCallException noAnswer) {
      return false;
    }
  }

  /**
   * Reads the event stream. The future completes when the stream ends, and fails if the reader
   * throws; cancelling it closes the connection. The reader runs on the HTTP client's threads, one
   * event at a time.
   */
  public CompletableFuture<Void> events(Consumer<EventView> reader) {
    return events("", reader);
  }

  /** Like {@link #events(Consumer)}, for leader changes and the leases with a name prefix. */
  public CompletableFuture<Void> events(String prefix, Consumer<EventView> reader) {
    return events(prefix, reader, () -> {});
  }

  /** Like {@link #events(String, Consumer)}, and reports the heartbeats of an idle stream. */
  public CompletableFuture<Void> events(
      String prefix, Consumer<EventView> reader, Runnable onHeartbeat) {
    HttpRequest request =
        HttpRequest.newBuilder(uri("/events" + optional("?prefix=", prefix)))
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
                ? BodySubscribers.fromLineSubscriber(
                    lines, done -> "", StandardCharsets.UTF_8, null)
                : BodySubscribers.ofString(StandardCharsets.UTF_8);
    CompletableFuture<HttpResponse<String>> sent = http.sendAsync(request, body);
    var unusedResponse =
        sent.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                ended.completeExceptionally(NodeResponses.failure(at, failure));
              } else if (NodeResponses.isOk(
                  response.statusCode(), response.headers(), NodeResponses.EVENTS)) {
                ended.complete(null);
              } else {
                ended.completeExceptionally(streamRejection(prefix, response));
              }
            });
    var unusedCancel =
        ended.whenComplete(
            (done, failure) -> {
              if (ended.isCancelled()) {
                lines.cancel();
                sent.cancel(true);
              }
            });
    return ended;
  }

  private NodeCallException streamRejection(String prefix, HttpResponse<String> response) {
    NodeCallException rejection = NodeResponses.rejection(at, response);
    if (prefix.isEmpty() || rejection.status() != 400 || !rejection.error().equals("invalid")) {
      return rejection;
    }
    String message = at + " did not return an event stream; upgrade that node to watch a prefix";
    return NodeCallException.rejected(400, new ErrorView("unavailable", null, message));
  }

  /**
   * Waits for a response.
   *
   * @throws NodeCallException if there was none, or the node rejected the request
   */
  public static <T> T await(CompletableFuture<T> response) {
    return Responses.await(response);
  }

  private <T> CompletableFuture<T> call(HttpRequest request, Function<String, T> reader) {
    return call(request, BodyHandlers.ofString(StandardCharsets.UTF_8), NodeResponses.JSON, reader);
  }

  private <T> CompletableFuture<T> call(
      HttpRequest request,
      BodyHandler<String> body,
      String contentType,
      Function<String, T> reader) {
    CompletableFuture<HttpResponse<String>> sent = http.sendAsync(request, body);
    CompletableFuture<T> result = new CompletableFuture<>();
    var unusedResponse =
        sent.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                result.completeExceptionally(NodeResponses.failure(at, failure));
              } else if (NodeResponses.isOk(
                  response.statusCode(), response.headers(), contentType)) {
                try {
                  result.complete(requireNonNull(reader.apply(response.body())));
                } catch (RuntimeException e) {
                  result.completeExceptionally(NodeResponses.foreign(at, response.statusCode()));
                }
              } else {
                result.completeExceptionally(NodeResponses.rejection(at, response));
              }
            });
    var unusedCancel =
        result.whenComplete(
            (done, failure) -> {
              if (result.isCancelled()) {
                sent.cancel(true);
              }
            });
    return result;
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(path)).timeout(timeout);
    token.ifPresent(known -> request.header("Authorization", "Bearer " + known));
    return request;
  }

  private URI uri(String path) {
    return URI.create(at.uri() + path);
  }

  private static String lease(String name) {
    return "/leases/" + encoded(name);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
