package io.leasehold.bench.compare;

import io.leasehold.bench.compare.HttpCluster.Request;
import io.leasehold.harness.process.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Holders of one lease each, spread evenly over a cluster's members. One thread runs the phases.
 */
final class HttpHolders {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int ACQUIRE_THREADS = 16;
  private static final int RETRY_MILLIS = 100;

  /** Long enough that the leases survive without renewals while another store is measured. */
  private static final Duration LONG_TTL = Duration.ofHours(12);

  private final Vertx vertx;
  private final HttpClient client;
  private final HttpCluster cluster;
  private final List<Integer> ports;
  private final int count;
  private final List<Holder> longLived = new ArrayList<>();

  private record Holder(int port, Request renewal) {}

  /** The results of one phase. Thread-safe. */
  static final class Results {
    /** The latency of each successful renewal. */
    final Histogram nanos = new ConcurrentHistogram(3);

    final Queue<String> errors = new ConcurrentLinkedQueue<>();
    final AtomicInteger lost = new AtomicInteger();

    void add(Results other) {
      nanos.add(other.nanos);
      errors.addAll(other.errors);
      lost.addAndGet(other.lost.get());
    }
  }

  HttpHolders(Vertx vertx, HttpCluster cluster, int count) {
    this.vertx = vertx;
    this.client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(count));
    this.cluster = cluster;
    this.ports = cluster.ports();
    this.count = count;
  }

  /**
   * Waits for the members, and acquires the leases that {@link #saturate} and {@link
   * #renewOnLeader} renew.
   */
  void prepare() {
    for (int port : ports) {
      Patience.until(
          "the health of port " + port, TIMEOUT, () -> Optional.of(port).filter(this::isHealthy));
    }
    longLived.addAll(acquireAll("long-", LONG_TTL, holder -> holder));
  }

  private boolean isHealthy(int port) {
    return join(
        client
            .request(HttpMethod.GET, port, Site.HOST, "/health")
            .compose(request -> request.send())
            .map(response -> response.statusCode() == 200)
            .otherwise(false));
  }

  /**
   * Each holder renews as soon as it has a response. The window follows a ramp-up of a quarter of
   * its length.
   */
  Results saturate(Duration window) {
    Phase phase = new Phase(Duration.ZERO, LONG_TTL, System.nanoTime() + window.toNanos() / 4);
    phase.end = phase.start + window.toNanos();
    longLived.stream().map(phase::run).toList().forEach(CompletableFuture::join);
    return phase.results;
  }

  /**
   * Acquires new leases, and renews each three times per TTL, until all have been held for the
   * given duration.
   */
  Results pace(Duration ttl, Duration length) {
    Phase phase = new Phase(ttl.dividedBy(3), ttl, System.nanoTime());
    List<CompletableFuture<Void>> running = acquireAll("paced-", ttl, phase::run);
    phase.end = System.nanoTime() + length.toNanos();
    running.forEach(CompletableFuture::join);
    return phase.results;
  }

  /** Renews the leases in turn, at random times, and returns each renewal's milliseconds. */
  double[] renewOnLeader(int perSecond, Duration length, RandomGenerator random) {
    int leader =
        Patience.until(
            "an election",
            TIMEOUT,
            () ->
                ports.stream()
                    .filter(port -> cluster.leads(port, request -> join(post(port, request))))
                    .findFirst());
    List<Future<Double>> renewals = new ArrayList<>();
    for (long end = System.nanoTime() + length.toNanos(); System.nanoTime() < end; ) {
      LockSupport.parkNanos(Math.round(random.nextExponential() * 1e9 / perSecond));
      long sent = System.nanoTime();
      renewals.add(
          post(leader, longLived.get(renewals.size() % count).renewal())
              .map(response -> {
                if (!cluster.isAlive(response)) {
                  throw new IllegalStateException("a lease was lost: " + response);
                }
                return (System.nanoTime() - sent) / 1e6;
              }));
    }
    return renewals.stream().mapToDouble(HttpHolders::join).toArray();
  }

  private <T> List<T> acquireAll(String prefix, Duration ttl, Function<Holder, T> then) {
    ExecutorService threads = Executors.newFixedThreadPool(ACQUIRE_THREADS);
    try {
      List<CompletableFuture<T>> pending = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String name = prefix + i;
        int port = ports.get(i % ports.size());
        pending.add(
            CompletableFuture.supplyAsync(
                    () -> cluster.acquire(name, ttl, request -> join(post(port, request))), threads)
                .thenApply(renewal -> then.apply(new Holder(port, renewal))));
      }
      return pending.stream().map(CompletableFuture::join).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  private Future<JsonNode> post(int port, Request request) {
    return client
        .request(HttpMethod.POST, port, Site.HOST, request.path())
        .compose(opened ->
            opened
                .putHeader("Content-Type", "application/json")
                .send(request.body())
                .compose(response ->
                    response.body().map(body -> parse(response.statusCode(), body.toString()))))
        .timeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static JsonNode parse(int status, String body) {
    if (status != 200) {
      throw new IllegalStateException("status " + status + ": " + body);
    }
    return JsonMapper.shared().readTree(body);
  }

  private static <T> T join(Future<T> response) {
    return response.toCompletionStage().toCompletableFuture().join();
  }

  /**
   * One measured period of renewals. A lease counts as lost if the store reports the loss, or if a
   * TTL passes without a confirmed renewal.
   */
  private final class Phase {
    private final Results results = new Results();
    private final Duration pause;
    private final Duration ttl;
    private final long start;
    private volatile long end = Long.MAX_VALUE;

    Phase(Duration pause, Duration ttl, long start) {
      this.pause = pause;
      this.ttl = ttl;
      this.start = start;
    }

    CompletableFuture<Void> run(Holder holder) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      vertx.runOnContext(_ -> renew(holder, System.nanoTime(), done));
      return done;
    }

    private void renew(Holder holder, long confirmedAt, CompletableFuture<Void> done) {
      long sent = System.nanoTime();
      var _ =
          post(holder.port(), holder.renewal())
              .map(cluster::isAlive)
              .onComplete(alive -> {
                long now = System.nanoTime();
                boolean lost =
                    Boolean.FALSE.equals(alive.result()) || now - confirmedAt > ttl.toNanos();
                if (lost) {
                  results.lost.incrementAndGet();
                } else if (alive.failed()) {
                  results.errors.add(alive.cause().toString());
                } else if (start <= now && now < end) {
                  results.nanos.recordValue(now - sent);
                }
                if (lost || now >= end) {
                  done.complete(null);
                } else if (alive.failed()) {
                  vertx.setTimer(RETRY_MILLIS, _ -> renew(holder, confirmedAt, done));
                } else if (pause.isZero()) {
                  renew(holder, sent, done);
                } else {
                  vertx.setTimer(pause.toMillis(), _ -> renew(holder, sent, done));
                }
              });
    }
  }
}
