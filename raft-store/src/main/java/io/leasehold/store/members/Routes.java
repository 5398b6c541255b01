package io.leasehold.store.members;

import io.leasehold.store.Member;
import io.leasehold.store.workaround.HostResolverProvider;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.jspecify.annotations.Nullable;

/**
 * The IP addresses behind the members' host names. Thread-safe.
 *
 * <p>After a member has restarted at a new IP address, DNS and the JVM's cache keep the old one for
 * tens of seconds. Its calls, and other members' reports, give hints sooner. If the member does not
 * respond by name but does at a hinted address, that address is pinned for all connections.
 *
 * <p>Entries are keyed by id, host and port. A report about another address, such as another node's
 * proxy, therefore has no effect.
 */
public final class Routes {

  private final Map<Member, Route> routes = new HashMap<>();

  private static final class Route {

    /** By the reporting member's name. A member reports itself by calling. */
    final Map<String, InetAddress> hints = new LinkedHashMap<>();

    @Nullable InetAddress pinned;
    @Nullable InetAddress reached;
    boolean connected;
  }

  /** Tracks exactly these members from now on. */
  synchronized void track(Collection<Member> members) {
    routes.keySet().retainAll(members);
    List<String> names = members.stream().map(Member::id).toList();
    for (Member member : members) {
      routes.computeIfAbsent(member, any -> new Route()).hints.keySet().retainAll(names);
    }
  }

  private Optional<Route> route(Member member) {
    return Optional.ofNullable(routes.get(member));
  }

  /** Records where a tracked member may be. Has no effect if it is listed by IP address. */
  synchronized void hint(String reporter, Member member, InetAddress ip) {
    // A link-local address means nothing without its interface.
    if (!InetAddresses.isInetAddress(member.host()) && !ip.isLinkLocalAddress()) {
      route(member).ifPresent(route -> route.hints.put(reporter, ip));
    }
  }

  /** Returns the source address of the member's latest call. */
  synchronized Optional<InetAddress> callsFrom(Member member) {
    return route(member).map(route -> route.hints.get(member.id()));
  }

  /** Returns the routes to try, the current one first. Empty stands for the host name. */
  synchronized List<Optional<InetAddress>> candidates(Member member) {
    Stream<InetAddress> hinted =
        Stream.concat(
            callsFrom(member).stream(),
            route(member).stream().flatMap(route -> route.hints.values().stream()));
    return Stream.concat(
            Stream.of(pinned(member), Optional.<InetAddress>empty()), hinted.map(Optional::of))
        .distinct()
        .toList();
  }

  /**
   * Sets the address for new connections.
   *
   * @param ip empty to resolve the name
   */
  synchronized void pin(Member member, Optional<InetAddress> ip) {
    route(member).ifPresent(route -> route.pinned = ip.orElse(null));
  }

  public synchronized Optional<InetAddress> pinned(Member member) {
    return route(member).map(route -> route.pinned);
  }

  /** Returns the gRPC target for new connections. */
  public String target(Member member) {
    return HostResolverProvider.target(member, pinned(member));
  }

  /** Records the address from which a response came. */
  synchronized void reached(Member member, InetAddress ip) {
    route(member).ifPresent(route -> route.reached = ip);
  }

  /** Returns the address at which a member last responded, unless it is listed by IP address. */
  public synchronized Optional<InetAddress> lastReached(Member member) {
    return route(member)
        .filter(any -> !InetAddresses.isInetAddress(member.host()))
        .map(route -> route.reached);
  }

  /** Records the members to which all connections work. */
  synchronized void setConnected(Set<Member> members) {
    routes.forEach((member, route) -> route.connected = members.contains(member));
  }

  /** Returns the members to which all connections work, with their IP addresses. */
  public synchronized Map<Member, InetAddress> connected() {
    Map<Member, InetAddress> connected = new HashMap<>();
    routes.forEach(
        (member, route) -> {
          if (route.connected && route.reached != null) {
            connected.put(member, route.reached);
          }
        });
    return connected;
  }
}
