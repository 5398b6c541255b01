package io.leasehold.server.client;

import static io.leasehold.server.client.NodeTransport.encoded;

import io.leasehold.internal.text.DurationFormat;
import io.leasehold.raft.ClusterAdmin;
import io.leasehold.server.HostPort;
import io.leasehold.server.wire.AcquireAnswer;
import io.leasehold.server.wire.DigestView;
import io.leasehold.server.wire.EventView;
import io.leasehold.server.wire.HandleView;
import io.leasehold.server.wire.HealthView;
import io.leasehold.server.wire.LeaseRow;
import io.leasehold.server.wire.ReleaseAnswer;
import io.leasehold.server.wire.RevokeAnswer;
import io.leasehold.server.wire.SnapshotAnswer;
import io.leasehold.server.wire.StatusView;
import io.leasehold.server.wire.TransferAnswer;
import io.leasehold.server.wire.Wire;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A typed client for one node's HTTP API. Futures fail with {@link NodeCallException}, and
 * cancelling one closes its connection. Thread-safe.
 */
public final class NodeClient {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MEMBERSHIP_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(10);

  /** The same limit as for a backup from the client port. */
  private static final Duration BACKUP_SILENCE_MAX = Duration.ofMinutes(5);

  private final NodeTransport node;

  private NodeClient(NodeTransport node) {
    this.node = node;
  }

  /** Creates a client without connecting. */
  public static NodeClient of(HostPort at) {
    return of(newHttp(), at);
  }

  /** Creates a client that shares an HTTP client. */
  public static NodeClient of(HttpClient http, HostPort at) {
    return new NodeClient(new NodeTransport(http, "http", at, TIMEOUT, Optional.empty()));
  }

  /** Creates an HTTPS client. The node's certificate must be trusted, and must name the host. */
  public static NodeClient ofHttps(HostPort at, SSLContext trust) {
    HttpClient http = httpBuilder().sslContext(trust).build();
    return new NodeClient(new NodeTransport(http, "https", at, TIMEOUT, Optional.empty()));
  }

  /** Creates an HTTP client with the settings of {@link #of(HostPort)}. */
  public static HttpClient newHttp() {
    return httpBuilder().build();
  }

  private static HttpClient.Builder httpBuilder() {
    return HttpClient.newBuilder()
        .proxy(HttpClient.Builder.NO_PROXY)
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(3));
  }

  /**
   * Returns a copy with another timeout for a response, and for each pause within it. An acquire
   * adds its wait to the former.
   */
  public NodeClient withTimeout(Duration newTimeout) {
    return new NodeClient(node.withTimeout(newTimeout));
  }

  /** Returns a copy that sends a bearer token. */
  public NodeClient withToken(String newToken) {
    return new NodeClient(node.withToken(newToken));
  }

  /** Returns the node's address. */
  public HostPort at() {
    return node.at();
  }

  /** Acquires a lease that the node renews, queueing for at most {@code wait}. */
  public CompletableFuture<AcquireAnswer> acquire(
      String name, String owner, Duration ttl, Duration wait) {
    return acquire(name, owner, ttl, wait, false);
  }

  /** Acquires a lease, optionally reclaiming it from an earlier process of the same owner. */
  public CompletableFuture<AcquireAnswer> acquire(
      String name, String owner, Duration ttl, Duration wait, boolean reclaim) {
    return acquire(name, owner, ttl, wait, Map.of("reclaim", reclaim));
  }

  /** Acquires a lease that the node releases when it shuts down. */
  public CompletableFuture<AcquireAnswer> acquireUntilShutdown(
      String name, String owner, Duration ttl, Duration wait) {
    return acquire(name, owner, ttl, wait, Map.of("releaseOnShutdown", true));
  }

  private CompletableFuture<AcquireAnswer> acquire(
      String name, String owner, Duration ttl, Duration wait, Map<String, Boolean> flags) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("owner", owner);
    body.put("ttl", DurationFormat.compact(ttl));
    body.put("wait", DurationFormat.compact(wait));
    body.put("renewal", "node");
    body.putAll(flags);
    return node.call(
        node.post(lease(name) + "/acquire", body).timeout(node.timeout().plus(wait)),
        AcquireAnswer.class);
  }

  /** Releases a lease that this node holds for the owner. */
  public CompletableFuture<ReleaseAnswer> release(String name, String owner) {
    return node.call(
        node.post(lease(name) + "/release", Map.of("owner", owner)), ReleaseAnswer.class);
  }

  /** Returns an owner's local view of a lease on this node. */
  public CompletableFuture<HandleView> find(String name, String owner) {
    return node.get(lease(name) + "?owner=" + encoded(owner), HandleView.class);
  }

  /** Returns the store's view of a lease. */
  public CompletableFuture<LeaseRow> find(String name) {
    return node.get(lease(name), LeaseRow.class);
  }

  /** Like {@link #find(String)}, with the lease's checkpoint. */
  public CompletableFuture<LeaseRow> findWithCheckpoint(String name) {
    return node.get(lease(name) + "?checkpoint=true", LeaseRow.class);
  }

  /** Lists all held leases. Each page is read at a separate moment. */
  public CompletableFuture<List<LeaseRow>> list() {
    return listPrefix("");
  }

  /**
   * Lists one page of held leases in name order.
   *
   * @param after the last name of the previous page; empty for the first page
   */
  public CompletableFuture<List<LeaseRow>> list(String after, int limit) {
    return new LeasePages(node).page("", after, limit);
  }

  /** Lists the held leases whose names start with a prefix, page by page. */
  public CompletableFuture<List<LeaseRow>> listPrefix(String prefix) {
    return new LeasePages(node).withPrefix(prefix);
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
    return node.call(node.request(lease(name) + query).DELETE(), RevokeAnswer.class);
  }

  /** Returns the node's view of itself and the cluster. */
  public CompletableFuture<StatusView> status() {
    return node.get("/status", StatusView.class);
  }

  /** Checks how many more voters can fail: -1 without a quorum. */
  public CompletableFuture<OptionalInt> failureTolerance() {
    return node.call(
            node.request("/status?tolerance=true"),
            text -> Wire.read(text, JsonNode.class).path("failureTolerance"))
        .thenApply(field -> field.isInt() ? OptionalInt.of(field.intValue()) : OptionalInt.empty());
  }

  /** Transfers leadership to a member. */
  public CompletableFuture<TransferAnswer> transfer(String to) {
    return node.call(node.post("/transfer", Map.of("to", to)), TransferAnswer.class);
  }

  /** Adds a member, and returns the resulting status. */
  public CompletableFuture<StatusView> addMember(String id, String address) {
    return node.call(
        node.post("/members", Map.of("id", id, "address", address)).timeout(MEMBERSHIP_TIMEOUT),
        StatusView.class);
  }

  /** Removes a member, and returns the resulting status. */
  public CompletableFuture<StatusView> removeMember(String id) {
    return node.call(
        node.request("/members/" + encoded(id)).timeout(MEMBERSHIP_TIMEOUT).DELETE(),
        StatusView.class);
  }

  /** Takes a snapshot on the node. */
  public CompletableFuture<SnapshotAnswer> snapshot() {
    return node.call(node.request("/snapshot").POST(BodyPublishers.noBody()), SnapshotAnswer.class);
  }

  /**
   * Downloads a backup. Fails, and deletes the file, if the download stalls for five minutes.
   *
   * @param file must not exist
   */
  public CompletableFuture<Path> backup(Path file) {
    return backup(file, (_, _) -> {});
  }

  /** Like {@link #backup(Path)}, and reports the progress of the download. */
  public CompletableFuture<Path> backup(Path file, ClusterAdmin.Progress progress) {
    return backup(file, progress, BACKUP_SILENCE_MAX);
  }

  CompletableFuture<Path> backup(Path file, ClusterAdmin.Progress progress, Duration silenceMax) {
    return node.call(
        node.request("/backup").timeout(BACKUP_TIMEOUT).build(),
        new BackupDownload(file, progress),
        silenceMax,
        NodeResponses.ZIP,
        Path::of);
  }

  /** Returns the replica's digest at an index, or at a later one if it is already past it. */
  public CompletableFuture<DigestView> digestAt(long index) {
    return node.get("/digest?at=" + index, DigestView.class);
  }

  /** Returns the node's health; fails if it is not serving. */
  public CompletableFuture<HealthView> health() {
    return node.get("/health", HealthView.class);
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
    return new EventRequest(node, prefix).send(reader, onHeartbeat);
  }

  /**
   * Waits for a response.
   *
   * @throws NodeCallException if there was none, or the node rejected the request
   */
  public static <T> T await(CompletableFuture<T> response) {
    return Responses.await(response);
  }

  private static String lease(String name) {
    return "/leases/" + encoded(name);
  }
}
