package io.leasehold.server.http;

import io.leasehold.LeaseProvider;
import io.leasehold.raft.ClientHealth;
import io.leasehold.raft.NodeHealth;
import io.leasehold.raft.RaftLeases;
import io.leasehold.server.HostPort;
import io.leasehold.server.wire.HealthView;
import io.leasehold.store.member.port.admission.Accounts;
import io.leasehold.store.protocol.AuditLog;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A node's HTTP API. Thread-safe. */
public final class NodeHttp implements AutoCloseable {

  private static final Duration HEARTBEAT_PERIOD = Duration.ofSeconds(10);
  private static final Duration SWEEP_PERIOD = Duration.ofSeconds(30);

  private final HttpPort port = new HttpPort();
  private final PortLimits limits;
  private final HttpUsage usage;
  private final HttpAdmission admission;
  private final EventFeed events;
  private final Handles handles;
  private final Routes routes;

  private NodeHttp(
      String node,
      LeaseProvider leases,
      Optional<MemberControl> member,
      Supplier<CompletionStage<HealthView>> healthCheck,
      PrometheusMeterRegistry registry) {
    HttpMeters meters = new HttpMeters(registry);
    this.limits = PortLimits.of(leases);
    this.usage = new HttpUsage(limits.accounts());
    this.admission = new HttpAdmission(port, usage, limits);
    this.events =
        new EventFeed(leases.inspector(), member, port::afterNextRead, port::later, admission);
    this.handles =
        new Handles(
            leases,
            usage,
            port,
            lost -> {
              meters.lost(lost.reason());
              events.lost(lost, node);
            });
    meters.bind(handles, events, port);
    AuditLog audit = member.map(MemberControl::auditLog).orElseGet(() -> AuditLog.ofProcess(node));
    Optional<HoldRequests> holds =
        leases instanceof RaftLeases local // A remote client may use only its own sessions.
            ? RaftLeases.internalsOf(local)
                .holds()
                .map(each -> new HoldRequests(each, leases.inspector(), meters))
            : Optional.empty();
    this.routes =
        new Routes(
            admission,
            new LeaseRoutes(node, handles, holds, leases.inspector(), meters, audit, admission),
            new Listings(leases.inspector(), admission, port::compute),
            new MonitoringRoutes(healthCheck, registry, port::compute),
            member.map(control -> new MemberRoutes(control, admission)),
            events);
  }

  /**
   * Starts the API of a member.
   *
   * @param at the address; port 0 picks a free port
   * @param node this node's id
   * @param leases not closed with this server
   * @param registry the source of {@code /metrics}
   * @throws HttpStartException if the address cannot be bound
   */
  public static NodeHttp start(
      HostPort at,
      HttpAccess access,
      String node,
      LeaseProvider leases,
      MemberControl member,
      PrometheusMeterRegistry registry) {
    Supplier<CompletionStage<HealthView>> check =
        () ->
            member
                .health()
                .thenApply(result -> withWarnings(HealthView.of(result), access.fileWarnings()));
    return new NodeHttp(node, leases, Optional.of(member), check, registry).listen(at, access);
  }

  /** Like {@link #start}, for a remote client. Routes that need a replica respond with 409. */
  public static NodeHttp startClient(
      HostPort at,
      HttpAccess access,
      String node,
      LeaseProvider leases,
      Supplier<CompletionStage<ClientHealth>> health,
      Supplier<Optional<String>> warning,
      PrometheusMeterRegistry registry) {
    Supplier<Stream<String>> warnings =
        () -> Stream.concat(warning.get().stream(), access.fileWarnings());
    Supplier<CompletionStage<HealthView>> check =
        () -> health.get().thenApply(result -> withWarnings(view(node, result), warnings.get()));
    return new NodeHttp(node, leases, Optional.empty(), check, registry).listen(at, access);
  }

  /**
   * Converts a remote client's health. {@code needsRestart} is always false, because a client
   * reconnects by itself.
   */
  private static HealthView view(String node, ClientHealth health) {
    NodeHealth.State state =
        health.serves() ? NodeHealth.State.READY : NodeHealth.State.NOT_SERVING;
    return new HealthView(
        health.serves() ? null : "unavailable",
        health.problem().orElse(null),
        node,
        health.serves(),
        state.name(),
        false,
        health.leader().orElse(null),
        null);
  }

  /**
   * Adds warnings, such as those about certificates and tokens, to the health. Probes do not verify
   * certificates, so they would not otherwise reveal an expiry.
   */
  private static HealthView withWarnings(HealthView health, Stream<String> warnings) {
    Optional<String> warning = warnings.reduce((first, next) -> first + "; " + next);
    if (warning.isEmpty() || !health.healthy()) {
      return health;
    }
    String all = health.warning() == null ? warning.get() : health.warning() + "; " + warning.get();
    return new HealthView(
        null,
        null,
        health.node(),
        true,
        NodeHealth.State.DEGRADED.name(),
        false,
        health.leader(),
        all);
  }

  private NodeHttp listen(HostPort at, HttpAccess access) {
    access
        .certificate()
        .ifPresent(certificate -> port.useTls(certificate::context, admission::hasLateRenewals));
    port.listen(at, new Guarded(access, limits.accounts(), usage, routes));
    port.every(HEARTBEAT_PERIOD, events::sendHeartbeats);
    port.every(SWEEP_PERIOD, handles::sweep);
    return this;
  }

  /** Applies access control to the routes. */
  private record Guarded(HttpAccess access, Accounts accounts, HttpUsage usage, Routes routes)
      implements HttpPort.Service {

    @Override
    public void admit(HttpServerRequest request) {
      access.require(request);
    }

    @Override
    public void serve(Exchange exchange) {
      exchange.identify(this::caller);
      // Even a connection beyond the identity's quota may renew and release.
      var _ = usage.connect(exchange);
      routes.serve(exchange);
    }

    /** Probes and renewals have groups of their own, for callers that cannot be told apart. */
    @Override
    public String groupOf(HttpServerRequest request) {
      String path = String.valueOf(request.path());
      String kind =
          path.equals("/live") || path.equals("/health")
              ? "probes"
              : path.endsWith("/renew") || path.endsWith("/release") ? "renewals" : "others";
      return kind
          + " of "
          + Exchange.groupOf(request, access.identityOf(request), access.hasSharedToken(request));
    }

    @Override
    public Optional<Owner> orderingKeyOf(HttpServerRequest request, Supplier<byte[]> body) {
      return routes
          .leaseToAcquireOrRelease(request.method(), String.valueOf(request.path()))
          .flatMap(
              lease -> Owner.of(access.identityOf(request), lease, RequestFields.of(body.get())));
    }

    private HttpCaller caller(HttpServerRequest request) {
      Optional<String> identity = access.authenticate(request);
      return identity.isEmpty()
          ? HttpCaller.unrestricted(access.hasSharedToken(request))
          : new HttpCaller(
              accounts.rights(identity),
              /* hasToken= */ true,
              () -> access.identityOf(request).equals(identity),
              () -> access.hasTokenFor(identity.get()));
    }
  }

  Routes routes() {
    return routes;
  }

  /** Returns the bound port. */
  public int port() {
    return port.port();
  }

  /** Ends the event streams, which would otherwise delay a graceful shutdown. */
  public void endStreams() {
    port.execute(events::close);
  }

  /** Stops listening, and gives pending responses one second to complete. Idempotent. */
  @Override
  public void close() {
    endStreams();
    port.close();
  }
}
