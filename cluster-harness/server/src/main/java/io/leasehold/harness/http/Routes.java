package io.leasehold.harness.http;

import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.HEAD;
import static io.vertx.core.http.HttpMethod.POST;

import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Maps paths and methods to endpoints. Immutable. */
final class Routes {

  private final LeaseRoutes leases;
  private final MonitoringRoutes monitoring;
  private final Optional<MemberRoutes> member;
  private final EventFeed events;

  /**
   * Creates the routes of one node.
   *
   * @param member empty on a remote client
   */
  Routes(
      LeaseRoutes leases,
      MonitoringRoutes monitoring,
      Optional<MemberRoutes> member,
      EventFeed events) {
    this.leases = leases;
    this.monitoring = monitoring;
    this.member = member;
    this.events = events;
  }

  void serve(Exchange exchange) {
    HttpMethod method = exchange.method();
    Map<HttpMethod, Endpoint> endpoints = endpoints(exchange.path());
    if (endpoints.isEmpty()) {
      throw Refusal.invalid(404, "path", "unknown path; write / in a lease name as %2F");
    }
    Endpoint endpoint = endpoints.get(method);
    if (endpoint == null) {
      Set<String> methods = new TreeSet<>();
      endpoints.keySet().forEach(allowed -> methods.add(allowed.name()));
      exchange.allow(methods);
      throw Refusal.invalid(405, "method", "method must be one of " + methods + ": " + method);
    }
    endpoint.serve(exchange);
  }

  private Map<HttpMethod, Endpoint> endpoints(List<String> path) {
    if (path.size() == 1) {
      return switch (path.get(0)) {
        case "leases" -> getOrHead(leases::list);
        case "metrics" -> getOrHead(monitoring::metrics);
        case "health" -> getOrHead(monitoring::health);
        case "live" -> getOrHead(monitoring::live);
        case "", "status" -> getOrHead(onMember(MemberRoutes::status));
        case "digest" -> getOrHead(onMember(MemberRoutes::digest));
        // Without HEAD, which would open a stream or write a backup that nobody reads.
        case "events" -> Map.of(GET, events::open);
        case "backup" -> Map.of(GET, onMember(MemberRoutes::backup));
        case "transfer" -> Map.of(POST, onMember(MemberRoutes::transfer));
        case "members" -> Map.of(POST, onMember(MemberRoutes::addMember));
        case "snapshot" -> Map.of(POST, onMember(MemberRoutes::snapshot));
        default -> Map.of();
      };
    }
    if (path.get(0).equals("members") && path.size() == 2) {
      return Map.of(DELETE, onMember(MemberRoutes::removeMember));
    }
    if (!path.get(0).equals("leases") || path.size() > 3) {
      return Map.of();
    }
    if (path.size() == 2) {
      return Map.of(GET, leases::find, HEAD, leases::find, DELETE, leases::revoke);
    }
    return switch (path.get(2)) {
      case "acquire" -> Map.of(POST, leases::acquire);
      case "renew" -> Map.of(POST, leases::renew);
      case "release" -> Map.of(POST, leases::release);
      default -> Map.of();
    };
  }

  private static Map<HttpMethod, Endpoint> getOrHead(Endpoint endpoint) {
    return Map.of(GET, endpoint, HEAD, endpoint);
  }

  private Endpoint onMember(BiConsumer<MemberRoutes, Exchange> route) {
    return exchange -> route.accept(member.orElseThrow(Routes::noReplica), exchange);
  }

  private static Refusal noReplica() {
    return Refusal.invalid(
        409,
        "path",
        "this node is a remote client and has no replica; send the request to a member");
  }
}
