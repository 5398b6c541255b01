package io.leasehold.server.http;

import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.HEAD;
import static io.vertx.core.http.HttpMethod.POST;

import io.leasehold.store.protocol.Work;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Maps paths and methods to endpoints. Immutable. */
final class Routes {

  /** Stands for the second segment of a path, which is a lease name or a member id. */
  private static final String VARIABLE = "{}";

  private final Map<List<String>, Map<HttpMethod, Endpoint>> table = new HashMap<>();
  private final Optional<MemberRoutes> member;
  private final HttpAdmission admission;

  /**
   * Creates the routes of one node.
   *
   * @param member empty on a remote client
   */
  Routes(
      HttpAdmission admission,
      LeaseRoutes leases,
      Listings listings,
      MonitoringRoutes monitoring,
      Optional<MemberRoutes> member,
      EventFeed events) {
    this.member = member;
    this.admission = admission;
    add("/leases", getOrHead(listings::serve));
    add(
        "/leases/{}",
        Map.of(
            GET,
            leases::find,
            HEAD,
            leases::find,
            DELETE,
            admission.limit(Work.CALL, leases::revoke)));
    add("/leases/{}/acquire", Map.of(POST, leases::acquire));
    add("/leases/{}/renew", Map.of(POST, admission.renewal(leases::renew)));
    add("/leases/{}/release", Map.of(POST, leases::release));
    add("/metrics", getOrHead(admission.limit(Work.SCRAPE, monitoring::metrics)));
    add("/health", getOrHead(monitoring::health));
    add("/live", getOrHead(monitoring::live));
    add("/", getOrHead(onMember(MemberRoutes::status)));
    add("/status", getOrHead(onMember(MemberRoutes::status)));
    add("/digest", getOrHead(forAdmins(Work.DIGEST, MemberRoutes::digest)));
    add("/transfer", Map.of(POST, forAdmins(Work.ADMINISTRATION, MemberRoutes::transfer)));
    add("/members", Map.of(POST, forAdmins(Work.ADMINISTRATION, MemberRoutes::addMember)));
    add("/members/{}", Map.of(DELETE, forAdmins(Work.ADMINISTRATION, MemberRoutes::removeMember)));
    add("/snapshot", Map.of(POST, forAdmins(Work.SNAPSHOT, MemberRoutes::snapshot)));
    // These routes reject HEAD, which would open a stream or write a backup that nobody reads.
    add("/events", Map.of(GET, events::open));
    add("/backup", Map.of(GET, forAdmins(onMember(MemberRoutes::backup))));
  }

  private void add(String path, Map<HttpMethod, Endpoint> endpoints) {
    table.put(UrlText.path(path), endpoints);
  }

  /** Returns each route's method and path. */
  Set<String> names() {
    Set<String> names = new TreeSet<>();
    table.forEach((path, endpoints) ->
        endpoints.keySet().forEach(method -> names.add(method + " /" + String.join("/", path))));
    return names;
  }

  void serve(Exchange exchange) {
    HttpMethod method = exchange.method();
    exchange.routeAs(withWholeName(method, exchange.path()));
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

  /** Returns the lease's name if the request is an acquire or a release. */
  Optional<String> leaseToAcquireOrRelease(HttpMethod method, String rawPath) {
    if (!method.equals(POST)) {
      return Optional.empty();
    }
    List<String> path = withWholeName(method, UrlText.path(rawPath));
    boolean matches =
        path.size() == 3
            && path.get(0).equals("leases")
            && (path.get(2).equals("acquire") || path.get(2).equals("release"));
    return matches ? Optional.of(path.get(1)) : Optional.empty();
  }

  /** Joins the segments of a lease name, because some proxies decode {@code %2F}. */
  private List<String> withWholeName(HttpMethod method, List<String> path) {
    if (path.size() < 3 || !path.getFirst().equals("leases") || path.contains("")) {
      return path;
    }
    int last = path.size() - 1;
    List<String> withAction =
        List.of("leases", String.join("/", path.subList(1, last)), path.get(last));
    return method.equals(POST) || !endpoints(withAction).isEmpty()
        ? withAction
        : List.of("leases", String.join("/", path.subList(1, path.size())));
  }

  private Map<HttpMethod, Endpoint> endpoints(List<String> path) {
    List<String> pattern = new ArrayList<>(path);
    if (pattern.size() > 1) {
      pattern.set(1, VARIABLE);
    }
    return table.getOrDefault(pattern, Map.of());
  }

  private static Map<HttpMethod, Endpoint> getOrHead(Endpoint endpoint) {
    return Map.of(GET, endpoint, HEAD, endpoint);
  }

  private Endpoint onMember(BiConsumer<MemberRoutes, Exchange> route) {
    return exchange -> route.accept(member.orElseThrow(Routes::noReplica), exchange);
  }

  private Endpoint forAdmins(Work work, BiConsumer<MemberRoutes, Exchange> route) {
    return forAdmins(admission.limit(work, onMember(route)));
  }

  private static Endpoint forAdmins(Endpoint endpoint) {
    return exchange -> {
      exchange.caller().requireAdmin();
      endpoint.serve(exchange);
    };
  }

  private static Refusal noReplica() {
    return Refusal.invalid(
        409,
        "path",
        "this node is a remote client and has no replica; send the request to a member");
  }
}
