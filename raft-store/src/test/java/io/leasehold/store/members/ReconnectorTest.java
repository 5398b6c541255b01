package io.leasehold.store.members;

import static io.leasehold.store.members.Reconnector.Connection.ENTRIES;
import static io.leasehold.store.members.Reconnector.Connection.HEARTBEATS;
import static io.leasehold.store.members.Reconnector.Connection.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.StoreConfig;
import io.leasehold.store.members.Reconnector.Connection;
import io.leasehold.store.members.Reconnector.Search;
import io.leasehold.store.members.Reconnector.State;
import io.leasehold.store.workaround.PeerTimers;
import io.leasehold.time.VirtualTime;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The connections from n1 to n2, in virtual time. */
final class ReconnectorTest {

  private static final Member N2 = Member.parse("n2=pod2:1");
  private static final InetAddress OLD = InetAddresses.forString("192.0.2.1");
  private static final InetAddress NEW = InetAddresses.forString("192.0.2.2");
  private static final Duration TICK = Duration.ofMillis(200);

  private final VirtualTime time = new VirtualTime();
  private final Routes routes = new Routes();
  private final PeerTimers timers = new PeerTimers();
  private final Fake net = new Fake();
  private final Roster roster =
      new Roster(
          StoreConfig.of("c", "n1", List.of(Member.parse("n1=pod1:1"), N2), Path.of("unused")),
          RaftPeerId.valueOf("n1"),
          peer -> peer.getId().toString().replace("n", "pod") + ":1",
          member ->
              new MemberLink(
                  member, new MemberChannels("n1", Optional.empty()), time, Runnable::run));
  private final Reconnector reconnector =
      new Reconnector(roster, routes, net, net, timers, time, Runnable::run);

  @BeforeEach
  void connect() {
    roster.update(new FakeGroup(FakeGroup.voters("n1", "n2"), List.of()), false);
    pass(4);
  }

  @AfterEach
  void close() {
    roster.close();
  }

  @Test
  void followerKeepsRaftConnectionsOpenAndMeasuresTheRoundTrip() {
    assertThat(net.connections).containsOnlyKeys(Connection.values());
    assertThat(routes.connected()).containsExactly(Map.entry(N2, OLD));
    assertThat(timers.roundTrip()).isEqualTo(net.roundTrip);

    net.checks = 0;
    pass(50);

    assertThat(net.checks).as("three checks per interval").isEqualTo(30);
    assertThat(net.searches).isZero();
  }

  @Test
  void idleConnectionsFollowAMemberOnceItsNameIsUpdated() {
    net.restartAt(NEW);
    pass(30);
    assertThat(routes.connected()).isEmpty();

    net.dns = NEW;
    pass(2);

    assertThat(net.connections.values()).containsExactly(NEW, NEW, NEW);
    assertThat(routes.connected()).containsKey(N2);
    assertThat(routes.pinned(N2)).isEmpty();
  }

  @Test
  void memberThatCallsIsReachedBeforeItsNameIsUpdated() {
    net.ip = NEW; // The old host vanishes, so its connections still seem established.
    routes.hint("n2", N2, NEW);
    pass(2);

    assertThat(net.connections.values()).containsExactly(NEW, NEW, NEW);
  }

  @Test
  void pinnedAddressIsGivenUpWhenItFails() {
    net.restartAt(NEW);
    routes.hint("n2", N2, NEW);
    pass(3);
    assertThat(routes.pinned(N2)).contains(NEW);

    net.restartAt(OLD);
    pass(3);

    assertThat(routes.pinned(N2)).isEmpty();
    assertThat(routes.connected()).containsExactly(Map.entry(N2, OLD));
  }

  @Test
  void hintIsNotUsedWhileTheNameWorks() {
    routes.hint("n2", N2, NEW);
    pass(20);

    assertThat(net.searches).isZero();
    assertThat(routes.pinned(N2)).isEmpty();
  }

  @Test
  void memberIsNotConfirmedWhileOnlyARaftConnectionIsDead() {
    net.dead.add(ENTRIES);

    assertThat(confirm()).isEmpty();
    assertThat(routes.connected()).isEmpty();

    assertThat(confirm()).containsExactly("n2");
    assertThat(net.dropped).containsExactlyInAnyOrder(ENTRIES, HEARTBEATS);
  }

  @Test
  void leaderKeepsSlowConnectionsWhileTheMemberResponds() {
    net.leads = true;
    net.delays.put(ENTRIES, Reconnector.CONGESTED_LIMIT.minusSeconds(1));
    net.delays.put(HEARTBEATS, Duration.ofSeconds(3));
    pass(120);

    assertThat(net.dropped).isEmpty();
  }

  @Test
  void leaderKeepsWorkingConnectionsToAMemberThatIsBusyInstalling() {
    net.leads = true;
    net.silence = Duration.ofSeconds(20);
    pass(20);

    assertThat(net.dropped).isEmpty();
  }

  @Test
  void leaderReplacesADeadConnectionForEntriesAlthoughHeartbeatsWork() {
    net.leads = true;
    net.dead.add(ENTRIES);
    pass(37);

    assertThat(net.dropped).containsExactlyInAnyOrder(ENTRIES, HEARTBEATS);
  }

  @Test
  void leaderReconnectsAsSoonAsAPartitionEnds() {
    net.leads = true;
    net.silence = Duration.ofSeconds(5);
    net.ip = NEW;
    net.dead.addAll(EnumSet.allOf(Connection.class));
    pass(8);
    assertThat(net.dropped).isEmpty();

    net.ip = OLD;
    pass(1);

    assertThat(net.dropped).containsExactlyInAnyOrder(REQUESTS, ENTRIES, HEARTBEATS);
  }

  @Test
  void snapshotTransferSurvivesAPauseOfTheMember() {
    net.leads = true;
    net.sendsSnapshot = true;
    net.silence = Duration.ofSeconds(5);
    Stream.of(Connection.values()).forEach(each -> net.delays.put(each, Duration.ofSeconds(10)));
    pass(20);

    assertThat(net.dropped).containsOnly(REQUESTS);
  }

  @Test
  void workingConnectionsSurviveAChangeOfRouteToTheSameAddress() {
    routes.hint("n2", N2, OLD);
    net.dns = NEW;
    net.dead.add(REQUESTS);
    pass(8);

    assertThat(net.dropped).containsExactly(REQUESTS);
    assertThat(routes.connected()).containsExactly(Map.entry(N2, OLD));
  }

  @Test
  void searchesBackOffFromAPortThatRejectsThisNode() {
    net.restartAt(OLD);
    net.rejects = true;
    pass(60);

    assertThat(net.searches).isBetween(10, 16);
  }

  @Test
  void noRaftConnectionIsKeptToAListener() {
    roster.addressesChanged(); // Ratis' peers are equal whatever their roles.
    roster.update(
        new FakeGroup(List.of(FakeGroup.peer("n1"), FakeGroup.listener("n2")), List.of()), false);
    net.connections.clear();
    pass(10);

    assertThat(net.connections).containsOnlyKeys(REQUESTS);
    assertThat(timers.roundTrip()).isZero();
  }

  private Set<String> confirm() {
    CompletableFuture<Set<String>> confirmed = reconnector.confirm(Set.of("n2"));
    time.advance(timers.response());
    assertThat(confirmed).isDone();
    return confirmed.join();
  }

  private void pass(int seconds) {
    for (long i = 0; i < Duration.ofSeconds(seconds).dividedBy(TICK); i++) {
      reconnector.tick();
      time.advance(TICK);
    }
  }

  /** Like a gRPC channel, a connection keeps its first address until it is dropped. */
  private final class Fake implements Reconnector.Server, Reconnector.Network {
    final Duration roundTrip = Duration.ofMillis(80);
    final Map<Connection, InetAddress> connections = new EnumMap<>(Connection.class);
    final Map<Connection, Duration> delays = new EnumMap<>(Connection.class);
    final Set<Connection> established = EnumSet.noneOf(Connection.class);
    final Set<Connection> dead = EnumSet.noneOf(Connection.class);
    final List<Connection> dropped = new ArrayList<>();
    InetAddress ip = OLD;
    InetAddress dns = OLD;
    Duration silence = Duration.ZERO;
    boolean leads;
    boolean rejects;
    boolean sendsSnapshot;
    int checks;
    int searches;

    void restartAt(InetAddress address) {
      ip = address;
      established.clear();
    }

    @Override
    public Optional<String> leader() {
      return Optional.of("any");
    }

    @Override
    public Optional<LeaderView> lead() {
      var follower = new LeaderView.Follower("n2", true, silence, 0);
      return Optional.of(new LeaderView(Duration.ofHours(1), List.of(follower)))
          .filter(any -> leads);
    }

    @Override
    public State state(Member member, Connection connection) {
      return established.contains(connection) ? State.READY : State.CONNECTING;
    }

    @Override
    public CompletableFuture<Boolean> check(Member member, Connection connection, Duration limit) {
      checks++;
      InetAddress to =
          connections.computeIfAbsent(connection, any -> routes.pinned(N2).orElse(dns));
      CompletableFuture<Boolean> responds = new CompletableFuture<>();
      if (to.equals(ip) && !dead.contains(connection) && !rejects) {
        established.add(connection);
        routes.reached(member, to);
        time.schedule(delays.getOrDefault(connection, roundTrip), () -> responds.complete(true));
      }
      time.schedule(limit, () -> responds.complete(false));
      return responds;
    }

    @Override
    public CompletableFuture<Search> search(Member member, List<Optional<InetAddress>> candidates) {
      searches++;
      return CompletableFuture.completedFuture(
          candidates.stream()
              .filter(route -> route.orElse(dns).equals(ip))
              .findFirst()
              .map(
                  route -> rejects ? Search.failed(true) : new Search(true, Optional.of(ip), route))
              .orElse(Search.failed(false)));
    }

    @Override
    public boolean sendsSnapshotTo(Member member) {
      return sendsSnapshot;
    }

    @Override
    public void drop(Member member, Set<Connection> which) {
      dropped.addAll(which);
      connections.keySet().removeAll(which);
      established.removeAll(which);
      dead.removeAll(which);
    }
  }
}
