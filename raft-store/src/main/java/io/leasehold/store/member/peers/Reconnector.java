package io.leasehold.store.member.peers;

import static java.util.stream.Collectors.toSet;

import io.leasehold.store.Member;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.protocol.RoundTrips;
import io.leasehold.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Keeps every connection to the other members working, including those that only an election would
 * use. Confined to the node's timer, which calls {@link #tick} several times a second.
 *
 * <p>Left alone, gRPC backs off for up to two minutes, takes as long to detect a dead connection,
 * and keeps a member's old address on an idle channel. So each connection is checked with a
 * request. After a failure, this class searches for the member, and replaces the failed connections
 * once a new one has worked. A connection that works is never dropped, however slow the member is.
 *
 * <p>The exception is a connection to a hinted address, or to another data directory. This class
 * keeps trying the member's name then, and moves there as soon as the member responds.
 */
public final class Reconnector {

  static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /** The interval of checks and searches while a member is suspect. */
  static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  /**
   * The timeout of a check that may queue behind a full flow control window of entries or snapshot
   * chunks. It suffices at 0.3 Mbit/s.
   */
  static final Duration CONGESTED_LIMIT = Duration.ofSeconds(30);

  private static final List<Optional<InetAddress>> BY_NAME = List.of(Optional.empty());

  private final Roster roster;
  private final Routes routes;
  private final Server server;
  private final Network network;
  private final PeerTimers timers;
  private final Ticker ticker;
  private final Executor timer;

  private final Map<Member, Peer> peers = new HashMap<>();
  private long leaderSeenNanos;

  /** A member's connections. Ratis drops its two together. */
  enum Connection {
    /** The {@link MemberLink}. */
    REQUESTS,
    ENTRIES,
    HEARTBEATS
  }

  enum State {
    READY,
    CONNECTING,
    DOWN
  }

  /** The local Raft server. */
  public interface Server {

    Optional<String> leader();

    /** Empty unless this node is the leader. */
    Optional<LeaderView> lead();
  }

  /** The futures complete on any thread, and never fail. */
  interface Network {

    State state(Member member, Connection connection);

    /** Connects if necessary, and completes with whether that member has responded in time. */
    CompletableFuture<Boolean> check(Member member, Connection connection, Duration limit);

    /**
     * Tries a new connection on each route in turn, until a node of the member's name responds and
     * is accepted.
     */
    CompletableFuture<Search> search(
        Member member, List<Optional<InetAddress>> candidates, Predicate<Found> accepts);

    boolean sendsSnapshotTo(Member member);

    /** Applies the current route, and drops connections. They are recreated on demand. */
    void drop(Member member, Set<Connection> connections);
  }

  /**
   * The result of a search.
   *
   * @param listens whether anything accepted a TCP connection
   * @param responds whether any node responded, accepted or not
   */
  record Search(boolean listens, boolean responds, Optional<Found> found) {

    /** Whether the member may be at one of the addresses, but paused or slow. */
    boolean isInconclusive() {
      return listens && !responds;
    }
  }

  /**
   * A response on a new connection.
   *
   * @param route the candidate that led to it; empty for the member's name
   * @param ip the address from which it came
   */
  record Found(Optional<InetAddress> route, InetAddress ip, PeerInfo response) {

    Optional<Routes.Pin> pin() {
      return route.map(hint -> new Routes.Pin(hint, response.run().id()));
    }
  }

  Reconnector(
      Roster roster,
      Routes routes,
      Server server,
      Network network,
      PeerTimers timers,
      Ticker ticker,
      Executor timer) {
    this.roster = roster;
    this.routes = routes;
    this.server = server;
    this.network = network;
    this.timers = timers;
    this.ticker = ticker;
    this.timer = timer;
    this.leaderSeenNanos = ticker.nanos();
  }

  public void tick() {
    List<Member> others = roster.configuredOthers().stream().map(ConfiguredMember::member).toList();
    peers.keySet().retainAll(others);
    routes.track(others);
    timers.retain(roster.voters().stream().map(Member::id).toList());
    if (server.leader().isPresent()) {
      leaderSeenNanos = ticker.nanos();
    }
    Optional<LeaderView> lead = server.lead();
    others.forEach(member -> peers.computeIfAbsent(member, Peer::new).tick(lead));
    publish();
  }

  private void publish() {
    routes.setConnected(
        peers.values().stream().filter(Peer::works).map(peer -> peer.member).collect(toSet()));
  }

  /**
   * Replaces the failed connections to members that have just responded on new ones, and checks all
   * connections to them. Thread-safe.
   *
   * @return the members that responded on every connection
   */
  public CompletableFuture<Set<String>> confirm(Set<String> reachable) {
    return CompletableFuture.completedFuture(reachable).thenComposeAsync(this::confirmNow, timer);
  }

  private CompletableFuture<Set<String>> confirmNow(Set<String> reachable) {
    Set<String> confirmed = ConcurrentHashMap.newKeySet();
    List<CompletableFuture<Void>> checks = new ArrayList<>();
    Optional<LeaderView> lead = server.lead();
    for (ConfiguredMember other : roster.configuredOthers()) {
      String name = other.member().id();
      if (reachable.contains(name) && !roster.isClosed()) {
        confirmed.add(name);
        Peer peer = peers.computeIfAbsent(other.member(), Peer::new);
        peer.select(lead);
        if (peer.needsSearch()) {
          peer.dropFailed();
        }
        for (Connection connection : peer.checks.keySet()) {
          // On the leader, the commit that precedes this check has used the congested connection.
          if (!isCongested(connection, lead)) {
            checks.add(
                peer.check(connection, false, RoundTrips.CONFIRM_LIMIT)
                    .thenAccept(responds -> {
                      if (!responds) {
                        confirmed.remove(name);
                      }
                    }));
          }
        }
      }
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new))
        .thenApply(_ -> confirmed);
  }

  private static boolean isCongested(Connection connection, Optional<LeaderView> lead) {
    return connection == Connection.ENTRIES && lead.isPresent();
  }

  private boolean hasElapsed(Duration pause, long sinceNanos) {
    return ticker.nanos() - sinceNanos >= pause.toNanos();
  }

  private enum Result {
    UNKNOWN,
    WORKS,

    /** The check failed for lack of a connection. */
    FAILED,

    /** The check failed on an established connection. */
    STALLED
  }

  /** The checks of one connection, until it is dropped. */
  private final class Checks {
    Result result = Result.UNKNOWN;
    int pending;
    long startedNanos = ticker.nanos() - CHECK_INTERVAL.toNanos();
  }

  private final class Peer {

    private final Member member;
    private final Map<Connection, Checks> checks = new EnumMap<>(Connection.class);

    /** Grows while something listens at the member's address and the connections still fail. */
    private Duration pause = RETRY_PAUSE;

    private Optional<InetAddress> callsFrom = Optional.empty();

    /** The address at which the connections last worked. */
    private Optional<InetAddress> ip = Optional.empty();

    /** Whether the connections rest on a hint that the member's name has not confirmed. */
    private boolean hinted;

    private boolean searching;
    private long searchedNanos = ticker.nanos() - CHECK_INTERVAL.toNanos();

    Peer(Member member) {
      this.member = member;
    }

    void tick(Optional<LeaderView> lead) {
      select(lead);
      Optional<InetAddress> source = routes.callsFrom(member);
      boolean moved = source.isPresent() && !source.equals(callsFrom);
      callsFrom = source;
      boolean works = works();
      if (works) {
        ip = Optional.ofNullable(routes.connected().get(member)).or(() -> ip);
      }
      if (works || moved) {
        pause = RETRY_PAUSE;
      }
      boolean suspect =
          !works
              || isSilent(lead)
              || hasElapsed(timers.response(), leaderSeenNanos)
              || (votes() && !timers.isMeasured(member.id()));
      Duration interval = moved ? Duration.ZERO : suspect ? pause : CHECK_INTERVAL;
      checks.forEach((connection, each) -> {
        if (each.pending == 0 && hasElapsed(interval, each.startedNanos)) {
          boolean congested = isCongested(connection, lead);
          var _ = check(connection, congested, congested ? CONGESTED_LIMIT : timers.response());
        }
      });
      if (needsSearch()) {
        search(moved ? Duration.ZERO : pause, routes.candidates(member), this::isAcceptable);
      } else if (hinted || (works && routes.isMissing(member))) {
        search(moved ? Duration.ZERO : CHECK_INTERVAL, BY_NAME, this::hasOwnDirectory);
      }
    }

    private void search(
        Duration interval, List<Optional<InetAddress>> candidates, Predicate<Found> accepts) {
      if (!searching && hasElapsed(interval, searchedNanos)) {
        searching = true;
        searchedNanos = ticker.nanos();
        var _ = network.search(member, candidates, accepts).thenAcceptAsync(this::searched, timer);
      }
    }

    /**
     * By name, a node that has lost its data also counts, because it must be reached to be
     * replaced.
     */
    private boolean isAcceptable(Found found) {
      return found.route().isEmpty()
          || roster
              .configured(member.id())
              .filter(expected -> routes.accepts(expected, found.ip(), found.response()))
              .isPresent();
    }

    private boolean hasOwnDirectory(Found found) {
      return found.response().peer().equals(roster.peer(member.id()));
    }

    /**
     * Selects the connections in use. Raft needs none from or to a listener, except the leader's.
     */
    void select(Optional<LeaderView> lead) {
      Set<Connection> used =
          lead.isPresent() || (votes() && roster.isVoter())
              ? EnumSet.allOf(Connection.class)
              : EnumSet.of(Connection.REQUESTS);
      checks.keySet().retainAll(used);
      used.forEach(connection -> checks.computeIfAbsent(connection, _ -> new Checks()));
    }

    private boolean votes() {
      return roster.voters().contains(member);
    }

    private boolean isSilent(Optional<LeaderView> lead) {
      return lead.filter(view -> view.silentFor(timers.response()).contains(member.id()))
          .isPresent();
    }

    private boolean isReady(Connection connection) {
      return network.state(member, connection) == State.READY;
    }

    boolean works() {
      return checks.entrySet().stream()
          .allMatch(each -> each.getValue().result == Result.WORKS && isReady(each.getKey()));
    }

    boolean needsSearch() {
      return checks.entrySet().stream()
          .anyMatch(each ->
              switch (each.getValue().result) {
                case STALLED -> true;
                case FAILED -> !isReady(each.getKey());
                case UNKNOWN, WORKS -> network.state(member, each.getKey()) == State.DOWN;
              });
    }

    CompletableFuture<Boolean> check(Connection connection, boolean congested, Duration limit) {
      Checks current = checks.computeIfAbsent(connection, _ -> new Checks());
      boolean measures = !congested && votes() && isReady(connection);
      long start = ticker.nanos();
      current.pending++;
      current.startedNanos = start;
      return network
          .check(member, connection, limit)
          .thenApply(responds -> {
            if (responds && measures) {
              timers.record(member.id(), Duration.ofNanos(ticker.nanos() - start));
            }
            timer.execute(() -> checked(connection, current, congested, responds));
            return responds;
          });
    }

    private void checked(Connection connection, Checks of, boolean congested, boolean responds) {
      of.pending--;
      // A closed timer runs tasks on the calling thread.
      if (roster.isClosed() || checks.get(connection) != of) {
        return;
      }
      Optional<LeaderView> lead = server.lead();
      if (responds) {
        of.result = Result.WORKS;
      } else if (!isReady(connection)) {
        of.result = Result.FAILED;
      } else if (congested || connection == Connection.REQUESTS || lead.isEmpty()) {
        of.result = Result.STALLED;
      } else if (isSilent(lead) && !network.sendsSnapshotTo(member)) {
        // Otherwise the responses to appends show that the link is only slow. The congested
        // connection shares the link, and TCP may take long to resume it after a partition. A
        // snapshot transfer would start over, so it gets the longer limit.
        of.result = Result.STALLED;
        checks.computeIfAbsent(Connection.ENTRIES, _ -> new Checks()).result = Result.STALLED;
      }
      publish();
    }

    private void searched(Search search) {
      searching = false;
      if (roster.isClosed() || peers.get(member) != this) {
        return;
      }
      if (search.listens()) {
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(CHECK_INTERVAL) < 0 ? doubled : CHECK_INTERVAL;
      }
      if (search.found().isPresent()) {
        use(search.found().get());
      } else if (needsSearch() && !search.isInconclusive() && routes.unpin(member)) {
        // Ratis would connect to whatever starts at that address next.
        hinted = false;
        drop(EnumSet.allOf(Connection.class));
      }
    }

    private void use(Found found) {
      boolean moved =
          routes.pinned(member).or(() -> ip).filter(used -> !used.equals(found.ip())).isPresent();
      if (!needsSearch()) {
        if (found.route().isPresent() || !hasOwnDirectory(found)) {
          return;
        }
        hinted = false;
        if (!moved) {
          return; // DNS has caught up. A pin stays, so that no working connection is dropped.
        }
      }
      Optional<Routes.Pin> before = routes.pin(member);
      routes.setPin(member, found.pin());
      if (hasOwnDirectory(found)) {
        routes.sighted(member, found.response(), found.ip(), searchedNanos);
      }
      hinted = found.route().isPresent();
      ip = Optional.of(found.ip());
      if (moved || (before.isPresent() && !before.equals(found.pin()))) {
        drop(EnumSet.allOf(Connection.class));
      } else {
        dropFailed();
      }
      tick(server.lead());
    }

    void dropFailed() {
      Set<Connection> failed = EnumSet.noneOf(Connection.class);
      checks.forEach((connection, each) -> {
        if (each.result == Result.STALLED || !isReady(connection)) {
          failed.add(connection);
        }
      });
      if (failed.contains(Connection.ENTRIES) || failed.contains(Connection.HEARTBEATS)) {
        failed.addAll(EnumSet.of(Connection.ENTRIES, Connection.HEARTBEATS));
      }
      drop(failed);
    }

    private void drop(Set<Connection> connections) {
      connections.forEach(connection -> checks.replace(connection, new Checks()));
      network.drop(member, connections);
    }
  }
}
