package io.leasehold.store.member.peers;

import io.leasehold.store.Member;
import io.leasehold.store.member.patches.HostResolverProvider;
import io.leasehold.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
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
 * <p>DNS decides who a member is. But after a member has restarted at a new IP address, DNS and the
 * JVM's cache keep the old one for tens of seconds. Its calls, and other members' reports, give
 * hints sooner. While the member does not respond by name, a hinted address is pinned for all
 * connections, if the process there is one that this class {@linkplain #accepts accepts}.
 *
 * <p>Entries are keyed by id, host and port. A report about another address, such as another node's
 * proxy, therefore has no effect.
 *
 * <p>While an address is pinned, the name is still tried every 5 s, and connections return to it as
 * soon as the member responds there.
 */
public final class Routes {

  /** How long a hint outlasts the latest evidence for it. */
  static final Duration LIFETIME = Duration.ofSeconds(30);

  private final Ticker ticker;
  private final Map<Member, Route> routes = new HashMap<>();

  /** A hinted address in use. It is valid only for one {@link PeerInfo.Run} of the member. */
  record Pin(InetAddress ip, long run) {

    /** Returns a response of that run, and throws for any other. */
    PeerInfo require(PeerInfo response) {
      if (response.run().id() != run) {
        throw new IllegalStateException("another process responds at " + ip.getHostAddress());
      }
      return response;
    }
  }

  private record Hint(InetAddress ip, long nanos) {}

  private static final class Route {

    /** By the reporting member's name. A member reports itself by calling. */
    final Map<String, Hint> hints = new LinkedHashMap<>();

    @Nullable Pin pinned;
    @Nullable InetAddress reached;
    @Nullable ProcessResponse lastResponse;
    boolean connected;
  }

  public Routes(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Tracks exactly these members from now on, and removes expired hints. */
  synchronized void track(Collection<Member> members) {
    routes.keySet().retainAll(members);
    List<String> names = members.stream().map(Member::id).toList();
    for (Member member : members) {
      Map<String, Hint> hints = routes.computeIfAbsent(member, _ -> new Route()).hints;
      hints.keySet().retainAll(names);
      hints.values().removeIf(hint -> hasExpired(hint.nanos()));
    }
  }

  private boolean hasExpired(long nanos) {
    return ticker.nanos() - nanos > LIFETIME.toNanos();
  }

  private Optional<Route> route(Member member) {
    return Optional.ofNullable(routes.get(member));
  }

  /** Records where a tracked member may be. Has no effect if it is listed by IP address. */
  public synchronized void hint(String reporter, Member member, InetAddress ip) {
    // A link-local address means nothing without its interface.
    if (!InetAddresses.isInetAddress(member.host()) && !ip.isLinkLocalAddress()) {
      route(member).ifPresent(route -> route.hints.put(reporter, new Hint(ip, ticker.nanos())));
    }
  }

  /** Returns the source address of the member's latest call. */
  synchronized Optional<InetAddress> callsFrom(Member member) {
    return route(member).map(route -> route.hints.get(member.id())).map(Hint::ip);
  }

  /** Returns the routes to try. The first is empty, which stands for the host name. */
  synchronized List<Optional<InetAddress>> candidates(Member member) {
    Stream<InetAddress> hinted =
        Stream.concat(
            callsFrom(member).stream(),
            route(member).stream().flatMap(route -> route.hints.values().stream()).map(Hint::ip));
    return Stream.concat(
            Stream.of(Optional.<InetAddress>empty(), pinned(member)), hinted.map(Optional::of))
        .distinct()
        .toList();
  }

  /**
   * Whether the process that responds at a hinted address may be used as the member. A node that
   * has not seen the member since its own start relies on another member's report.
   */
  synchronized boolean accepts(ConfiguredMember expected, InetAddress ip, PeerInfo response) {
    Member member = expected.member();
    if (!response.peer().equals(expected.peer())) {
      return false;
    }
    return lastResponse(member)
        .filter(seen -> seen.info().peer().equals(expected.peer()))
        .map(seen -> seen.isContinuedBy(response, ip, ticker.nanos()))
        .orElseGet(() -> isReportedAt(member, ip));
  }

  private boolean isReportedAt(Member member, InetAddress ip) {
    return route(member).stream()
        .flatMap(route -> route.hints.entrySet().stream())
        .anyMatch(hint -> !hint.getKey().equals(member.id()) && hint.getValue().ip().equals(ip));
  }

  /**
   * Sets the address for new connections.
   *
   * @param pin empty to resolve the name
   */
  synchronized void setPin(Member member, Optional<Pin> pin) {
    route(member).ifPresent(route -> route.pinned = pin.orElse(null));
  }

  /** Makes a pinned address a mere hint again, and returns whether there was one. */
  synchronized boolean unpin(Member member) {
    Optional<InetAddress> ip = pinned(member);
    ip.filter(_ -> callsFrom(member).isEmpty()).ifPresent(last -> hint(member.id(), member, last));
    setPin(member, Optional.empty());
    return ip.isPresent();
  }

  synchronized Optional<Pin> pin(Member member) {
    return route(member).map(route -> route.pinned);
  }

  public Optional<InetAddress> pinned(Member member) {
    return pin(member).map(Pin::ip);
  }

  /** Returns the gRPC target for new connections. */
  public String target(Member member) {
    return HostResolverProvider.target(member, pinned(member));
  }

  /** Records the address from which a response came. */
  synchronized void reached(Member member, InetAddress ip) {
    route(member).ifPresent(route -> route.reached = ip);
  }

  /**
   * Records a response from the member's own data directory.
   *
   * @param askedNanos when the request was sent
   */
  synchronized void sighted(Member member, PeerInfo response, InetAddress ip, long askedNanos) {
    ProcessResponse next = new ProcessResponse(response, ip, askedNanos);
    route(member)
        .ifPresent(route ->
            route.lastResponse = route.lastResponse == null ? next : route.lastResponse.then(next));
  }

  /** Records such a response at the address that was {@linkplain #reached reached} last. */
  public synchronized void sighted(Member member, PeerInfo response, long askedNanos) {
    route(member)
        .map(route -> route.reached)
        .ifPresent(ip -> sighted(member, response, ip, askedNanos));
  }

  private Optional<ProcessResponse> lastResponse(Member member) {
    return route(member).map(route -> route.lastResponse);
  }

  /** Whether the member's own data directory has not responded for a {@link #LIFETIME}. */
  synchronized boolean isMissing(Member member) {
    return lastResponse(member).map(seen -> hasExpired(seen.askedNanos())).orElse(true);
  }

  /** Returns where a member last responded, unless it is missing or listed by IP address. */
  public synchronized Optional<InetAddress> lastReached(Member member) {
    return lastResponse(member)
        .filter(_ -> !isMissing(member) && !InetAddresses.isInetAddress(member.host()))
        .map(ProcessResponse::ip);
  }

  /** Records the members to which all connections work. */
  synchronized void setConnected(Set<Member> members) {
    routes.forEach((member, route) -> route.connected = members.contains(member));
  }

  /** Returns the members to which all connections work, with their IP addresses. */
  public synchronized Map<Member, InetAddress> connected() {
    Map<Member, InetAddress> connected = new HashMap<>();
    routes.forEach((member, route) -> {
      if (route.connected && route.reached != null) {
        connected.put(member, route.reached);
      }
    });
    return connected;
  }
}
