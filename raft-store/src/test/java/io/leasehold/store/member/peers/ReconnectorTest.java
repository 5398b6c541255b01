package io.leasehold.store.member.peers;

import static io.leasehold.store.member.peers.Reconnector.Connection.ENTRIES;
import static io.leasehold.store.member.peers.Reconnector.Connection.HEARTBEATS;
import static io.leasehold.store.member.peers.Reconnector.Connection.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.store.Member;
import io.leasehold.store.config.StoreConfig;
import io.leasehold.store.member.membership.FakeGroup;
import io.leasehold.store.member.patches.replication.PeerTimers;
import io.leasehold.store.member.peers.Reconnector.Connection;
import io.leasehold.store.member.peers.Reconnector.Found;
import io.leasehold.store.member.peers.Reconnector.Search;
import io.leasehold.store.member.peers.Reconnector.State;
import io.leasehold.time.VirtualTime;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.common.net.InetAddresses;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The connections from n1 to n2, in virtual time. */
final class ReconnectorTest {

  private static final Member N2 = Member.parse("n2=pod2:1");
  private static final InetAddress OLD = InetAddresses.forString("192.0.2.1");
  private static final InetAddress NEW = InetAddresses.forString("192.0.2.2");
  private static final InetAddress OTHER = InetAddresses.forString("192.0.2.3");
  private static final RaftPeerId EMPTY = RaftPeerId.valueOf("n2@00000000000000000001");
  private static final Duration TICK = Duration.ofMillis(200);

  private final VirtualTime time = new VirtualTime();
  private final Routes routes = new Routes(time);
  private final PeerTimers timers = new PeerTimers();
  private final Fake net = new Fake();

  @AutoClose
  private final Roster roster =
      new Roster(
          StoreConfig.of("c", "n1", List.of(Member.parse("n1=pod1:1"), N2), Path.of("unused")),
          RaftPeerId.valueOf("n1"),
          peer -> peer.getId().toString().replace("n", "pod") + ":1",
          member ->
              new MemberLink(
                  member, TestChannels.from("n1", Optional.empty()), time, Runnable::run));

  private final Reconnector reconnector =
      new Reconnector(roster, routes, net, net, timers, time, Runnable::run);

  @BeforeEach
  void connect() {
    roster.update(new FakeGroup(FakeGroup.voters("n1", "n2"), List.of()), false);
    pass(4);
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
    net.processes.clear(); // The old host vanishes, so its connections still seem established.
    net.start(NEW, 10);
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
  void copyThatRanBesideTheMemberIsNotUsedDuringAPartition() {
    net.start(OTHER, 10);
    callFrom(OTHER, 2);

    net.processes.remove(OLD);
    callFrom(OTHER, 120);

    assertThat(net.used).containsExactly(OLD);
  }

  @Test
  void olderCopyThatStartsDuringAPartitionIsNotUsed() {
    net.processes.remove(OLD);
    pass(10);

    net.start(OTHER, 9);
    callFrom(OTHER, 120);

    assertThat(net.used).containsExactly(OLD);
  }

  @Test
  void olderCopyIsNotUsedAlthoughTheMemberWasLastSeenReplayingItsLog() {
    net.processes.get(OLD).index = 3;
    pass(6);
    net.processes.remove(OLD);

    net.start(OTHER, 9);
    callFrom(OTHER, 20);

    assertThat(net.used).containsExactly(OLD);
  }

  @Test
  void copyOfTheRunningProcessIsNotUsed() {
    net.processes.put(OTHER, net.processes.remove(OLD));
    callFrom(OTHER, 20);

    assertThat(net.used).containsExactly(OLD);
  }

  @Test
  void restartedMemberIsUsedAndNotAnEmptyDirectoryThatCalledMeanwhile() {
    net.processes.clear();
    net.established.clear();
    net.processes.put(OTHER, new FakeProcess(EMPTY, 99, 10, time));
    callFrom(OTHER, 5);

    net.start(OLD, 10);
    callFrom(OTHER, 6);

    assertThat(routes.connected()).containsExactly(Map.entry(N2, OLD));
    assertThat(net.used).containsExactly(OLD);
  }

  @Test
  void workingHintIsLeftOnceTheMemberRespondsByName() {
    FakeProcess partitioned = net.processes.remove(OLD);
    net.start(OTHER, 10);
    callFrom(OTHER, 8);
    assertThat(routes.connected()).containsExactly(Map.entry(N2, OTHER));

    net.processes.put(OLD, partitioned);
    callFrom(OTHER, 6);

    assertThat(net.connections.values()).containsExactly(OLD, OLD, OLD);
    assertThat(routes.pinned(N2)).isEmpty();
  }

  @Test
  void workingHintOutlastsAnEmptyDirectoryAtTheOldAddress() {
    net.restartAt(NEW);
    callFrom(NEW, 3);

    net.processes.put(OLD, new FakeProcess(EMPTY, 99, -1, time));
    callFrom(NEW, 120);

    assertThat(net.connections.values()).containsExactly(NEW, NEW, NEW);
  }

  @Test
  void searchesEndWithoutADropOnceTheNameConfirmsTheHint() {
    net.restartAt(NEW);
    callFrom(NEW, 3);
    net.dropped.clear();
    net.dns = NEW;
    callFrom(NEW, 6);

    net.searches = 0;
    callFrom(NEW, 120);

    assertThat(net.searches).isZero();
    assertThat(net.dropped).isEmpty();
  }

  @Test
  void emptyDirectoryAtAnOutdatedAddressIsLeftOnceTheNameIsUpdated() {
    net.restartAt(NEW);
    net.processes.put(OLD, new FakeProcess(EMPTY, 99, -1, time));
    pass(30);
    assertThat(net.connections.values()).containsExactly(OLD, OLD, OLD);

    net.dns = NEW;
    pass(6);

    assertThat(net.connections.values()).containsExactly(NEW, NEW, NEW);
  }

  @Test
  void olderCopyThatStartsAtAPinnedAddressIsNotUsed() {
    net.restartAt(NEW);
    callFrom(NEW, 3);
    net.processes.clear();
    net.established.clear();
    pass(2);
    net.used.clear();

    net.start(NEW, 9);
    callFrom(NEW, 60);

    assertThat(net.used).doesNotContain(NEW);
  }

  @Test
  void pinnedAddressIsKeptWhileItsPortAcceptsButDoesNotRespond() {
    net.restartAt(NEW);
    callFrom(NEW, 3);

    net.rejects = true;
    pass(60);

    assertThat(routes.pinned(N2)).contains(NEW);
  }

  @Test
  void pinnedAddressIsFoundAgainAfterAShortPartition() {
    net.restartAt(NEW);
    callFrom(NEW, 3);
    pass(40);
    FakeProcess partitioned = net.processes.remove(NEW);
    pass(10);
    assertThat(routes.pinned(N2)).isEmpty();

    net.processes.put(NEW, partitioned);
    pass(2);

    assertThat(routes.connected()).containsExactly(Map.entry(N2, NEW));
  }

  @Test
  void pinnedAddressExpiresWhileTheMemberIsDown() {
    net.restartAt(NEW);
    callFrom(NEW, 3);
    assertThat(routes.pinned(N2)).contains(NEW);

    net.processes.clear();
    pass(32);

    assertThat(routes.candidates(N2)).containsExactly(Optional.empty());
    assertThat(routes.lastReached(N2)).isEmpty();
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
    FakeProcess partitioned = net.processes.remove(OLD);
    net.dead.addAll(EnumSet.allOf(Connection.class));
    pass(8);
    assertThat(net.dropped).isEmpty();

    net.processes.put(OLD, partitioned);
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

  private void callFrom(InetAddress source, int seconds) {
    for (int i = 0; i < seconds; i++) {
      routes.hint("n2", N2, source);
      pass(1);
    }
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
    final Map<InetAddress, FakeProcess> processes = new HashMap<>();

    /** The addresses to which any of the member's connections was opened. */
    final Set<InetAddress> used = new HashSet<>();

    InetAddress dns = OLD;
    Duration silence = Duration.ZERO;
    boolean leads;
    boolean rejects;
    boolean sendsSnapshot;
    int checks;
    int searches;
    int runs;

    Fake() {
      start(OLD, 10);
    }

    /** Starts a process with n2's peer id, and a log of this length. */
    void start(InetAddress address, long index) {
      processes.put(address, new FakeProcess(RaftPeerId.valueOf("n2"), ++runs, index, time));
    }

    void restartAt(InetAddress address) {
      processes.clear();
      start(address, 10);
      established.clear();
    }

    @Override
    public Optional<String> leader() {
      return Optional.of("any");
    }

    @Override
    public Optional<LeaderView> lead() {
      var follower = new LeaderView.Follower("n2", true, silence, 0);
      return Optional.of(new LeaderView(Duration.ofHours(1), List.of(follower))).filter(_ -> leads);
    }

    @Override
    public State state(Member member, Connection connection) {
      return established.contains(connection) ? State.READY : State.CONNECTING;
    }

    @Override
    public CompletableFuture<Boolean> check(Member member, Connection connection, Duration limit) {
      checks++;
      InetAddress to = connections.computeIfAbsent(connection, _ -> routes.pinned(N2).orElse(dns));
      CompletableFuture<Boolean> responds = new CompletableFuture<>();
      used.add(to);
      FakeProcess process = processes.get(to);
      if (process != null && !dead.contains(connection) && !rejects) {
        established.add(connection);
        routes.reached(member, to);
        if (connection == REQUESTS && !process.peer.equals(EMPTY)) {
          routes.sighted(member, process.info(), time.nanos());
        }
        time.schedule(delays.getOrDefault(connection, roundTrip), () -> responds.complete(true));
      }
      time.schedule(limit, () -> responds.complete(false));
      return responds;
    }

    @Override
    public CompletableFuture<Search> search(
        Member member, List<Optional<InetAddress>> candidates, Predicate<Found> accepts) {
      searches++;
      List<Found> responses = new ArrayList<>();
      for (Optional<InetAddress> route : candidates) {
        FakeProcess process = processes.get(route.orElse(dns));
        if (process != null) {
          responses.add(new Found(route, route.orElse(dns), process.info()));
        }
      }
      return CompletableFuture.completedFuture(
          new Search(
              !responses.isEmpty(),
              !responses.isEmpty() && !rejects,
              responses.stream().filter(found -> !rejects && accepts.test(found)).findFirst()));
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
