package io.leasehold.harness.http;

import io.leasehold.LeaseProvider;
import io.leasehold.harness.HostPort;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;

/** The HTTP server of a node. Safe for many threads. */
public final class NodeHttp implements AutoCloseable {

  private static final Duration SIGN_OF_LIFE_PERIOD = Duration.ofSeconds(10);
  private static final Duration SWEEP_PERIOD = Duration.ofSeconds(30);

  private final HttpPort port = new HttpPort();
  private final EventFeed events;
  private final Handles handles;
  private final Routes routes;

  private NodeHttp(
      String node, LeaseProvider leases, MemberControl member, PrometheusMeterRegistry registry) {
    HttpMeters meters = new HttpMeters(registry);
    this.events = new EventFeed(leases.inspector(), member::status, port, port::later);
    this.handles =
        new Handles(
            leases,
            port,
            lost -> {
              meters.lost(lost.reason());
              events.lost(lost, node);
            });
    meters.watch(handles, events, port.unreadable());
    this.routes =
        new Routes(
            new LeaseRoutes(node, handles, leases.inspector(), meters),
            new NodeRoutes(member, registry),
            events);
  }

  /**
   * Starts to listen.
   *
   * @param at where; port 0 takes a free one
   * @param access who may call
   * @param node this node's name
   * @param leases what it serves; stays the caller's to close
   * @param member its member of the store
   * @param registry what {@code /metrics} shows
   * @throws HttpStartException when it cannot listen there, with one sentence that says why
   */
  public static NodeHttp start(
      HostPort at,
      HttpAccess access,
      String node,
      LeaseProvider leases,
      MemberControl member,
      PrometheusMeterRegistry registry) {
    NodeHttp http = new NodeHttp(node, leases, member, registry);
    http.port.listen(at, new Guarded(access, http.routes));
    http.port.every(SIGN_OF_LIFE_PERIOD, http.events::signOfLife);
    http.port.every(SWEEP_PERIOD, http.handles::sweep);
    return http;
  }

  /** The routes, for those who may call. */
  private record Guarded(HttpAccess access, Routes routes) implements HttpPort.Service {

    @Override
    public void admit(HttpServerRequest request) {
      access.require(request);
    }

    @Override
    public void serve(Exchange exchange) {
      routes.serve(exchange);
    }
  }

  /** The port it listens on. */
  public int port() {
    return port.port();
  }

  /** Ends the event streams, so that nothing but calls under way is left. */
  public void endStreams() {
    port.execute(events::close);
  }

  /** Stops listening, gives answers under way a moment, stops. Idempotent. */
  @Override
  public void close() {
    endStreams();
    port.close();
  }
}
