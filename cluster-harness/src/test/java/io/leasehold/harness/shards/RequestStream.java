package io.leasehold.harness.shards;

import io.leasehold.server.HostPort;
import io.leasehold.server.wire.Wire;
import io.leasehold.time.ExecutorTimer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Continuously requests random shards from random nodes. The number of shards grows over time.
 * Thread-safe.
 */
final class RequestStream implements AutoCloseable {

  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** A new shard is added after this many requests. */
  private static final int REQUESTS_PER_SHARD = 3;

  /** Has no connect timeout, because a paused node may be slow to accept connections. */
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final List<String> nodes;
  private final Function<String, HostPort> address;
  private final Random random;
  private final ExecutorTimer timer = new ExecutorTimer("requests");
  private final Queue<SentRequest> sent = new ConcurrentLinkedQueue<>();
  private final AtomicLong newestToken = new AtomicLong();
  private volatile boolean open = true;
  private int count;

  /**
   * A request that was sent.
   *
   * @param at the send time, from {@link System#nanoTime}
   * @param end completes with the outcome; never fails
   */
  record SentRequest(String node, String shard, long at, CompletableFuture<Outcome> end) {}

  /**
   * The outcome of a request.
   *
   * @param allocation the result; null if the request was rejected or failed
   * @param failure the connection error, if no response arrived
   * @param at the completion time
   */
  record Outcome(@Nullable Allocation allocation, Optional<Throwable> failure, long at) {}

  RequestStream(List<String> nodes, Function<String, HostPort> address, long seed) {
    this.nodes = List.copyOf(nodes);
    this.address = address;
    this.random = new Random(seed);
    next();
  }

  private void next() {
    if (open) {
      count++;
      var unusedOutcome =
          ask(
              nodes.get(random.nextInt(nodes.size())),
              "s" + random.nextInt(1 + count / REQUESTS_PER_SHARD));
      var _ = timer.schedule(PAUSE, this::next);
    }
  }

  /** Sends and records one request. */
  CompletableFuture<Outcome> ask(String node, String shard) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address.apply(node).uri() + "/request"))
            .timeout(LIMIT)
            .POST(BodyPublishers.ofString(shard))
            .build();
    long at = System.nanoTime();
    CompletableFuture<Outcome> end =
        http.sendAsync(request, BodyHandlers.ofString()).handle(this::outcome);
    sent.add(new SentRequest(node, shard, at, end));
    return end;
  }

  private Outcome outcome(@Nullable HttpResponse<String> response, @Nullable Throwable failure) {
    long at = System.nanoTime();
    if (response == null) {
      return new Outcome(null, Optional.ofNullable(failure), at);
    }
    if (response.statusCode() != 200) {
      return new Outcome(null, Optional.empty(), at);
    }
    Allocation allocation = Wire.read(response.body(), Allocation.class);
    newestToken.accumulateAndGet(allocation.fencingToken(), Math::max);
    return new Outcome(allocation, Optional.empty(), at);
  }

  /** Returns the greatest coordinator token in any response so far. */
  long newestToken() {
    return newestToken.get();
  }

  /** Stops sending, waits for the pending requests, and returns all requests. */
  List<SentRequest> end() {
    open = false;
    CompletableFuture<Void> lastSent = new CompletableFuture<>();
    var _ = timer.schedule(Duration.ZERO, () -> lastSent.complete(null));
    lastSent.join();
    sent.forEach(request -> request.end().join());
    return List.copyOf(sent);
  }

  @Override
  public void close() {
    open = false;
    timer.close();
  }
}
