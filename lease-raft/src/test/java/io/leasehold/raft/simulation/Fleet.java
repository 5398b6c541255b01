package io.leasehold.raft.simulation;

import io.leasehold.Lease;
import io.leasehold.LeaseSettings;
import io.leasehold.raft.internal.lease.ClientDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Healthy remote clients on members that fail. They acquire a lost lease again. Time is virtual.
 */
final class Fleet {

  private static final Duration STEP = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  private final Scenario scenario;
  private final World world;
  private final SimulatedNetwork network;
  private final SimulatedGroup group;
  private final List<String> clients = new ArrayList<>();
  private final Routes routes;
  private final List<Lease> leases = new ArrayList<>();
  private final Set<Lease> lost = new HashSet<>();
  private final int leasesEach;

  enum Fault {
    /** The process ends, and its connections are reset. */
    KILLED,
    /** The process is paused. */
    SILENT,
    /** The host drops all packets. */
    UNREACHABLE,
    /** The member answers clients, but reaches no peer and reports that it knows no leader. */
    PARTITIONED,
    /** Like {@link #PARTITIONED}, but the member still reports a leader. */
    STALLED
  }

  /** The size and the network of a run. */
  record Scenario(
      long seed,
      int members,
      int clients,
      Duration ttl,
      Routes.Seed route,
      boolean discovery,
      boolean tls) {}

  /** Starts the members and the clients, and waits until each client holds its lease. */
  Fleet(Scenario scenario) {
    this(scenario, PortCpu.Model.UNLIMITED, scenario.ttl().dividedBy(3));
  }

  /**
   * @param arrival the period in which the clients start
   */
  Fleet(Scenario scenario, PortCpu.Model model, Duration arrival) {
    this(scenario, model, arrival, 1);
  }

  Fleet(Scenario scenario, PortCpu.Model model, Duration arrival, int leasesEach) {
    this.leasesEach = leasesEach;
    this.scenario = scenario;
    world = new World(scenario.seed(), Long.MAX_VALUE);
    network = new SimulatedNetwork(world);
    network.setConditions(new SimulatedNetwork.Conditions(200_000, 2_000_000, 0, 0, 0, 0));
    group = new SimulatedGroup(world, network, names("n", scenario.members()));
    group.setElectionTimeout(ELECTION_TIMEOUT);
    group.setBehaviour(new SimulatedGroup.Behaviour(1_000_000, 10_000_000, 0, 0, 0));
    group.members().forEach(this::startMember);
    routes =
        new Routes(group, scenario.route(), scenario.discovery(), scenario.tls() ? 30_000_000 : 0);
    routes.model = model;
    addClients(scenario.clients(), arrival);
    world.advance(Duration.ofNanos(world.between(0, scenario.ttl().toNanos() / 3)));
  }

  /** Starts clients at random times in a period, and waits until each holds its lease. */
  void addClients(int count, Duration arrival) {
    startClients(count, arrival);
    awaitServed();
  }

  /** The same without waiting. */
  void startClients(int count, Duration arrival) {
    for (int i = 0; i < count; i++) {
      String name = "c" + (clients.size() + 1);
      clients.add(name);
      world.after(world.between(0, arrival.toNanos()), () -> startClient(name));
    }
  }

  /** Waits until each client holds its leases, and returns how long that took. */
  Duration awaitServed() {
    int all = clients.size() * leasesEach;
    Duration waited = Duration.ZERO;
    for (; held() < all; waited = waited.plus(STEP)) {
      if (waited.toSeconds() >= 100) {
        throw new AssertionError("only " + held() + " leases are held in " + scenario);
      }
      world.advance(STEP);
    }
    return waited;
  }

  private long held() {
    return leases.stream().filter(Lease::checkAlive).count();
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toList();
  }

  private void startMember(String name) {
    group.start(new SimulatedProcess(world, name, 0, 1, 500_000));
  }

  private void startClient(String name) {
    SimulatedProcess process = new SimulatedProcess(world, name, 0, 1, 500_000);
    ClientDriver client =
        SimulatedDialer.startClient(group, process, ClientDriver.Options.DEFAULT, routes);
    for (int i = 0; i < leasesEach; i++) {
      Lease lease = client.lease(LeaseSettings.of(name + "/" + i, name, scenario.ttl()));
      leases.add(lease);
      var _ =
          lease.onLost(_ -> {
            lost.add(lease);
            acquireLater(lease);
          });
      acquire(lease);
    }
  }

  private void acquire(Lease lease) {
    var _ =
        lease
            .acquire()
            .whenComplete((won, failure) -> {
              if (failure != null || !won) {
                acquireLater(lease);
              }
            });
  }

  private void acquireLater(Lease lease) {
    world.after(RETRY.toNanos(), () -> acquire(lease));
  }

  /** Pauses every member for a while. */
  void pauseAll(Duration duration) {
    group.members().forEach(member -> group.port(member).process().pause());
    world.advance(duration);
    group.members().forEach(member -> group.port(member).process().resume());
  }

  /**
   * Fails the largest minority: one member as given, and any other in a random way up to a renewal
   * interval later.
   */
  void failMinority(Fault fault, boolean withLeader) {
    SplittableRandom random = world.random();
    List<String> followers = new ArrayList<>(group.members());
    String leader = group.leader().orElseThrow();
    followers.remove(leader);
    fail(withLeader ? leader : followers.remove(random.nextInt(followers.size())), fault);
    for (int i = 1; i < scenario.members() / 2; i++) {
      String member = followers.remove(random.nextInt(followers.size()));
      Fault other = random.nextBoolean() ? fault : List.of(Fault.values()).get(random.nextInt(5));
      long delayNanos = random.nextBoolean() ? 0 : random.nextLong(scenario.ttl().toNanos() / 3);
      world.after(delayNanos, () -> fail(member, other));
    }
  }

  private void fail(String member, Fault fault) {
    SimulatedReplica replica = group.replica(member);
    switch (fault) {
      case KILLED -> group.port(member).kill();
      case SILENT -> replica.process().pause();
      case UNREACHABLE -> {
        partition(member, group.members());
        partition(member, clients);
      }
      case PARTITIONED -> {
        partition(member, group.members());
        world.after(ELECTION_TIMEOUT.toNanos(), replica::forgetLeader);
      }
      case STALLED -> partition(member, group.members());
    }
  }

  private void partition(String member, List<String> others) {
    for (String other : others) {
      network.cut(member, other);
      network.cut(other, member);
    }
  }

  /** Drains and restarts each member in turn, and returns how many clients were disconnected. */
  int restartEach() {
    int disconnected = 0;
    for (String member : group.members()) {
      CompletableFuture<Void> drained = group.port(member).drain();
      while (!drained.isDone()) {
        world.advance(STEP);
      }
      disconnected += group.port(member).connected();
      group.port(member).kill();
      world.advance(Duration.ofSeconds(2));
      startMember(member);
      world.advance(Duration.ofMillis(500));
    }
    return disconnected;
  }

  /** Makes every commit take about this long. */
  void slowDown(Duration commit) {
    group.members().forEach(member -> group.port(member).delayReplies(commit));
  }

  void restartKilled() {
    group.members().stream()
        .filter(member -> group.port(member).process().isDead())
        .forEach(this::startMember);
  }

  int handshakes() {
    return routes.opened;
  }

  void advance(Duration duration) {
    world.advance(duration);
  }

  /** Counts the leases that were ever lost. */
  long lost() {
    return lost(clients.size());
  }

  /** The same for the clients that were the first to start. */
  long lost(int firstClients) {
    return leases.stream()
        .limit((long) firstClients * leasesEach)
        .filter(lease -> lost.contains(lease) || !lease.checkAlive())
        .count();
  }

  List<Integer> clientsByMember() {
    return group.members().stream().map(member -> group.port(member).connected()).toList();
  }
}
