package io.leasehold.bench.clients;

import io.leasehold.bench.clients.HttpLink.Outcome;
import io.leasehold.bench.clients.HttpLink.Response;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/**
 * HTTP holders, pollers and probes on one event loop. They share the members' processors, so they
 * use Ratis' Netty, whose BoringSSL needs no compiler. One other thread controls the fleet.
 */
final class HttpFleet implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LAG_PERIOD = Duration.ofMillis(100);

  // As in docs/deploy/members.yaml, with Kubernetes' defaults.
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LIVENESS_PERIOD = Duration.ofSeconds(10);
  private static final Duration READINESS_PERIOD = Duration.ofSeconds(5);
  private static final int FAILURE_THRESHOLD = 3;

  /** Probes come from another address than the callers, and members serve addresses in turn. */
  private static final InetSocketAddress KUBELET = new InetSocketAddress("127.0.0.2", 0);

  private final EventLoopGroup loop = new NioEventLoopGroup(1);
  private final List<Integer> ports;
  private final @Nullable SslContext tls;

  /**
   * The connections of {@link #request}. They stay open, because a busy member rejects new ones.
   */
  private final List<HttpLink> control;

  private final List<HttpHolder> holders = new ArrayList<>();
  private final Set<Integer> killed = new HashSet<>();
  private Tally tally = new Tally();

  /** The results of one phase. */
  static final class Tally {
    final Set<String> lost = new HashSet<>();
    final Set<String> lostByFirst = new HashSet<>();
    final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    final Probes live = new Probes();
    final Probes health = new Probes();
    long leastValidityNanos = Long.MAX_VALUE;
    int connections;

    /** The longest delay of a due task on the callers' event loop. */
    long lagNanos;
  }

  static final class Probes {
    int completed;
    int failed;
    boolean reachedThreshold;
  }

  /**
   * @param certificate the members' certificate, or null for plaintext
   */
  HttpFleet(List<Integer> ports, @Nullable Path certificate) throws SSLException {
    this.ports = ports;
    this.tls =
        certificate == null
            ? null
            : SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .endpointIdentificationAlgorithm(null)
                .trustManager(certificate.toFile())
                .build();
    this.control = newLinks();
    measureLag();
  }

  private void measureLag() {
    long due = System.nanoTime() + LAG_PERIOD.toNanos();
    var _ =
        schedule(
            LAG_PERIOD,
            () -> {
              tally.lagNanos = Math.max(tally.lagNanos, System.nanoTime() - due);
              measureLag();
            });
  }

  /** Starts holders at even intervals. */
  void addHolders(int count, Duration within, HttpHolder.Connections connections) {
    loop.execute(() -> {
      for (int i = 0; i < count; i++) {
        HttpHolder holder = new HttpHolder(this, holders.size(), connections);
        holders.add(holder);
        var _ = schedule(within.multipliedBy(i).dividedBy(count), holder::acquire);
      }
    });
  }

  /** Takes a lease for an hour, and starts callers that poll for it, all within a second. */
  void addPollers(int count) {
    String path = "/leases/polled/acquire";
    String body = "{\"owner\":\"a\",\"ttl\":\"%s\",\"renewal\":\"caller\"}";
    if (!request(0, path, body.formatted("1h")).body().path("acquired").asBoolean()) {
      throw new IllegalStateException("The lease for the pollers was not granted; see the logs");
    }
    for (int i = 0; i < count; i++) {
      HttpLink link = new HttpLink(this, ports.get(i % ports.size()));
      var _ =
          schedule(
              POLL_INTERVAL.multipliedBy(i).dividedBy(count),
              () -> poll(link, path, body.formatted("10s")));
    }
  }

  private void poll(HttpLink link, String path, String body) {
    long sent = System.nanoTime();
    link.send(
        path,
        body,
        REQUEST_TIMEOUT,
        response -> {
          Duration pause =
              response.retryAfter().isZero()
                  ? POLL_INTERVAL.minusNanos(System.nanoTime() - sent)
                  : response.retryAfter();
          var _ = schedule(pause, () -> poll(link, path, body));
        });
  }

  void startProbes() {
    for (int port : ports) {
      loop.execute(() -> probe(port, true, 0));
      loop.execute(() -> probe(port, false, 0));
    }
  }

  private void probe(int port, boolean liveness, int failuresInARow) {
    long sent = System.nanoTime();
    HttpLink link = new HttpLink(this, port, KUBELET);
    link.send(
        liveness ? "/live" : "/health",
        "",
        PROBE_TIMEOUT,
        response -> {
          link.close();
          if (killed.contains(port)) {
            return;
          }
          int failures = response.outcome() == Outcome.OK ? 0 : failuresInARow + 1;
          Probes probes = liveness ? tally.live : tally.health;
          probes.completed++;
          probes.failed += Math.min(1, failures);
          probes.reachedThreshold |= failures >= FAILURE_THRESHOLD;
          Duration period = liveness ? LIVENESS_PERIOD : READINESS_PERIOD;
          var _ =
              schedule(
                  period.minusNanos(System.nanoTime() - sent),
                  () -> probe(port, liveness, failures));
        });
  }

  void stopProbing(int member) {
    var _ = call(() -> killed.add(ports.get(member)));
  }

  /** Sends one request, and waits for its outcome. */
  Response request(int member, String path, String body) {
    HttpLink link = control.get(member);
    CompletableFuture<Response> response = new CompletableFuture<>();
    loop.execute(() -> link.send(path, body, REQUEST_TIMEOUT, response::complete));
    return response.join();
  }

  long count(Predicate<HttpHolder> which) {
    return call(() -> holders.stream().filter(which).count());
  }

  /** Returns the results since the previous call. */
  Tally endPhase() {
    return call(() -> {
      holders.forEach(HttpHolder::check);
      Tally ended = tally;
      tally = new Tally();
      return ended;
    });
  }

  private <T> T call(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, loop).join();
  }

  // The following methods serve the callers on the event loop.

  Tally tally() {
    return tally;
  }

  EventLoopGroup loop() {
    return loop;
  }

  @Nullable SslContext tls() {
    return tls;
  }

  List<HttpLink> newLinks() {
    return new ArrayList<>(ports.stream().map(port -> new HttpLink(this, port)).toList());
  }

  Future<?> schedule(Duration delay, Runnable task) {
    return loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
