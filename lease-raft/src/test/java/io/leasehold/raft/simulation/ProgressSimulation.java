package io.leasehold.raft.simulation;

import io.leasehold.raft.internal.lease.ClientDriver;
import io.leasehold.raft.simulation.LockTraffic.Sample;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.core.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One lock under an open-loop load from three members and three remote clients, with production
 * timeouts and a mean round trip of 5 ms. The load never pauses, so a queue that cannot drain stays
 * visible.
 */
final class ProgressSimulation implements AutoCloseable {

  /** Every call that arrives this long after a disturbance must be granted. */
  private static final Duration RECOVERY = Duration.ofSeconds(5);

  /** The further time within which waits must fall below half a second. */
  private static final Duration DRAINING = Duration.ofSeconds(10);

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final List<String> CLIENTS = List.of("c1", "c2", "c3");
  private static final List<String> NODES =
      Stream.concat(MEMBERS.stream(), CLIENTS.stream()).toList();

  /** An event from which the lock must recover. */
  enum Disturbance {
    /** Two seconds' worth of calls at once. */
    BURST,
    /** Three times the load for 5 s. */
    OVERLOAD,
    /** A writer, or a holder of each permit, for up to 4 s. */
    LONG_HOLD,
    ELECTION,
    /** A member is isolated from all other nodes for up to 12 s. */
    MEMBER_PARTITION,
    CLIENT_PARTITION,
    /** A member dies with its callers, and restarts within 2 s. */
    MEMBER_CRASH,
    CLIENT_CRASH
  }

  private final LoadedLock lock;
  private final World world;
  private final SimulatedGroup group;
  private final LockTraffic traffic;
  private final boolean instancePerCall;
  private final Map<String, SimulatedProcess> processes = new HashMap<>();
  private final LoggedErrors loggedErrors = LoggedErrors.listen();
  private final int callsPerSecond;
  private final Duration hold;
  private long orphansExpireNanos;
  private boolean stopped;

  /** Starts the nodes and the load. Even seeds create a new recipe instance for each call. */
  ProgressSimulation(LoadedLock lock, long seed, int callsPerSecond, Duration hold) {
    this.lock = lock;
    this.callsPerSecond = callsPerSecond;
    this.hold = hold;
    instancePerCall = seed % 2 == 0;
    world = new World(seed, 50_000_000);
    world.afterEachStep(loggedErrors::check);
    SimulatedNetwork network = new SimulatedNetwork(world);
    network.setConditions(new SimulatedNetwork.Conditions(2_000_000, 3_000_000, 0, 0, 0, 0));
    group = new SimulatedGroup(world, network, MEMBERS);
    group.setElectionTimeout(Duration.ofMillis(500));
    traffic = new LockTraffic(world);
    NODES.forEach(this::startNode);
    world.advance(SECOND);
    traffic.start(callsPerSecond, false, hold, () -> !stopped);
  }

  /** Applies every disturbance once, in random order, alone or directly after another. */
  static void run(LoadedLock lock, long seed) {
    try (var simulation = new ProgressSimulation(lock, seed, lock.callsPerSecond, lock.hold)) {
      if (lock == LoadedLock.READ_WRITE) {
        simulation.startWrites();
      }
      simulation.checkAllGranted("before any disturbance", SECOND, () -> {});
      World world = simulation.world;
      List<Disturbance> left = new ArrayList<>(List.of(Disturbance.values()));
      while (!left.isEmpty()) {
        List<Disturbance> next = new ArrayList<>();
        for (int i = world.chance(0.7) ? 2 : 1; i > 0 && !left.isEmpty(); i--) {
          next.add(left.remove(world.random().nextInt(left.size())));
        }
        simulation.checkRecovery(next);
      }
      simulation.checkNothingIsLeft();
    }
  }

  LockTraffic traffic() {
    return traffic;
  }

  /** Adds a write every second. */
  void startWrites() {
    traffic.start(1, true, hold, () -> !stopped);
  }

  /** Checks that the calls of an event, and all that arrive in the time after it, are granted. */
  Sample checkAllGranted(String when, Duration time, Runnable event) {
    Sample sample =
        traffic.sample(() -> {
          event.run();
          world.advance(time);
        });
    if (sample.failed > 0) {
      throw new Violation(Rule.LIVENESS, when + ", only " + sample);
    }
    return sample;
  }

  /**
   * Checks that calls succeed again after {@link #RECOVERY}, and that the backlog then drains. The
   * time counts from the last disturbance's end, or from the expiry of a dead process's leases.
   */
  void checkRecovery(List<Disturbance> disturbances) {
    disturbances.forEach(this::apply);
    world.advance(RECOVERY.plusNanos(Math.max(0, orphansExpireNanos - world.nanos())));
    Sample sample = checkAllGranted("after " + disturbances, SECOND.multipliedBy(2), () -> {});
    long end = world.nanos() + DRAINING.toNanos();
    while (sample.longestWaitNanos > SECOND.toNanos() / 2) {
      if (world.nanos() > end) {
        throw new Violation(Rule.LIVENESS, "a backlog outlasts " + disturbances + ": " + sample);
      }
      sample = checkAllGranted("long after " + disturbances, SECOND, () -> {});
    }
  }

  private void checkNothingIsLeft() {
    stopped = true;
    world.eventually(() -> Deployment.checkEmpty(group));
  }

  private void apply(Disturbance disturbance) {
    switch (disturbance) {
      case BURST -> {
        for (int i = 0; i < 2 * callsPerSecond; i++) {
          traffic.call(false, hold);
        }
        world.advance(upToSeconds(1));
      }
      case OVERLOAD -> {
        Duration time = Duration.ofSeconds(5);
        long end = world.nanos() + time.toNanos();
        traffic.start(2 * callsPerSecond, false, hold, () -> world.nanos() < end);
        world.advance(time);
      }
      case LONG_HOLD -> {
        Duration time = upToSeconds(4);
        traffic.sample(() -> {
          for (int i = 0; i < lock.permits; i++) {
            traffic.call(true, time);
          }
        });
        world.advance(time);
      }
      case ELECTION -> {
        group.electRandomMember();
        world.advance(upToSeconds(1));
      }
      case MEMBER_PARTITION -> partition(anyMember());
      case CLIENT_PARTITION -> partition(world.anyOf(CLIENTS));
      case MEMBER_CRASH -> crash(anyMember());
      case CLIENT_CRASH -> crash(world.anyOf(CLIENTS));
    }
  }

  /** Returns a random member, with a bias towards the leader. */
  private String anyMember() {
    return group.leader().filter(_ -> world.chance(0.5)).orElse(world.anyOf(MEMBERS));
  }

  private void partition(String node) {
    for (String other : NODES) {
      group.network().cut(node, other);
      group.network().cut(other, node);
    }
    world.advance(upToSeconds(12));
    group.network().healAll();
  }

  private void crash(String node) {
    if (MEMBERS.contains(node)) {
      group.save(node);
      group.port(node).kill();
    } else {
      processes.get(node).kill();
    }
    orphansExpireNanos = world.nanos() + LoadedLock.TTL.toNanos();
    world.advance(upToSeconds(2));
    startNode(node);
  }

  private Duration upToSeconds(int seconds) {
    return Duration.ofNanos(world.between(0, seconds * SECOND.toNanos()));
  }

  private void startNode(String node) {
    SimulatedProcess process = new SimulatedProcess(world, node, 0, 1, 100_000);
    processes.put(node, process);
    SimulatedLeases leases =
        new SimulatedLeases(
            MEMBERS.contains(node)
                ? new ClientDriver(
                    new SimulatedStore(group, group.start(process)),
                    process,
                    process,
                    process,
                    () -> new SessionId(world.random().nextLong(), world.random().nextLong()),
                    ClientDriver.Options.DEFAULT)
                : SimulatedDialer.startClient(group, process, ClientDriver.Options.DEFAULT));
    traffic.add(
        process,
        instancePerCall
            ? write -> lock.open(leases, process, world.random()).acquire(write)
            : lock.open(leases, process, world.random()));
  }

  @Override
  public void close() {
    loggedErrors.close();
  }
}
