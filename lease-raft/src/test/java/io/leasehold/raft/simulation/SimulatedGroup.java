package io.leasehold.raft.simulation;

import io.leasehold.store.Member;
import io.leasehold.store.core.Batch;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.EntryOutcome;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.LeaseMachine;
import io.leasehold.store.core.Limits;
import io.leasehold.store.core.MapLeaseTable;
import io.leasehold.store.core.Waiter;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.store.protocol.codec.BatchCodec;
import io.leasehold.store.protocol.codec.EntryCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The members, their disks and leader election. Elections use global knowledge for simplicity: a
 * leader that cannot reach a quorum is replaced by a random member that can. Confined to the
 * simulation's thread.
 */
public final class SimulatedGroup {

  private static final long LEADER_CHECK_NANOS = 50_000_000L;
  private static final long FORWARD_NANOS_MAX = 4_000_000_000L;
  private static final long ELECTION_NANOS_MIN = 150_000_000L;

  private final World world;
  private final SimulatedNetwork network;
  private final List<String> members;
  private final LeaseMachine machine;
  private final EntryCodec entries;
  private final SimulatedLog log = new SimulatedLog();
  private final Map<String, SimulatedReplica> replicas = new TreeMap<>();
  private final List<Member> addresses;
  private final Map<String, SimulatedPort> ports = new TreeMap<>();
  private final Map<String, MapLeaseTable> disks = new TreeMap<>();
  private final List<Observer> observers = new ArrayList<>();
  private final Map<String, Long> wallSeconds = new TreeMap<>();
  private final Map<String, Long> terms = new TreeMap<>();
  private int sharedFormat;
  private Behaviour behaviour = Behaviour.PROMPT;
  private long leaderlessSinceNanos = Long.MIN_VALUE;
  private long electionNanosMin = ELECTION_NANOS_MIN;
  private long electionTimeoutNanos = ELECTION_NANOS_MIN;

  /** Creates a group of the named members, with the default limits and the newest entry format. */
  public SimulatedGroup(World world, SimulatedNetwork network, List<String> members) {
    this(world, network, members, Limits.DEFAULT, EntryCodec.FORMAT);
  }

  SimulatedGroup(
      World world,
      SimulatedNetwork network,
      List<String> members,
      Limits limits,
      int sharedFormat) {
    this.machine = new LeaseMachine(limits);
    this.entries = new EntryCodec(new BatchCodec(limits));
    this.sharedFormat = sharedFormat;
    this.world = world;
    this.network = network;
    this.members = List.copyOf(members);
    this.addresses = members.stream().map(member -> Member.at(member, member + ":1")).toList();
    world.after(0, this::checkLeader);
  }

  /** Is notified whenever a replica applies an entry. */
  interface Observer {
    void applied(SimulatedReplica replica, SimulatedLog.LogEntry entry, EntryOutcome outcome);
  }

  /**
   * How members behave.
   *
   * @param roundTripNanosMin shortest time from append to commit
   * @param roundTripNanosMax longest time from append to commit
   * @param appendNanosMax longest time from timestamp to append
   * @param snapshotChance the probability that a lagging member gets a snapshot instead of the log
   * @param forwardChance the probability that an expiry proposal is sent to the leader again later
   */
  record Behaviour(
      long roundTripNanosMin,
      long roundTripNanosMax,
      long appendNanosMax,
      double snapshotChance,
      double forwardChance) {

    static final Behaviour PROMPT = new Behaviour(1_000_000, 1_000_000, 0, 0, 0);
  }

  void setBehaviour(Behaviour newBehaviour) {
    behaviour = newBehaviour;
  }

  /** An election starts after one to two times this long without a leader. */
  void setElectionTimeout(Duration min) {
    electionNanosMin = min.toNanos();
  }

  /** Ends a rolling upgrade: all members read the newest format, so the leader opens the gate. */
  public void completeUpgrade() {
    sharedFormat = EntryCodec.FORMAT;
  }

  void observe(Observer observer) {
    observers.add(observer);
  }

  World world() {
    return world;
  }

  SimulatedLog log() {
    return log;
  }

  boolean allMembersRead(List<Batch> batches) {
    return entries.format(batches) <= sharedFormat;
  }

  LeaseMachine machine() {
    return machine;
  }

  SimulatedNetwork network() {
    return network;
  }

  List<String> members() {
    return members;
  }

  SimulatedReplica replica(String node) {
    SimulatedReplica replica = replicas.get(node);
    if (replica == null) {
      throw new IllegalStateException(node + " was never started");
    }
    return replica;
  }

  List<Member> addresses() {
    return addresses;
  }

  /** Returns the client port of a member's latest process, opening it on first use. */
  SimulatedPort port(String node) {
    return ports.computeIfAbsent(
        node,
        _ ->
            new SimulatedPort(
                new SimulatedStore(this, replica(node)), replica(node), this::commitTime));
  }

  /** Starts a member from its persisted state. */
  SimulatedReplica start(SimulatedProcess process) {
    MapLeaseTable durable = disks.computeIfAbsent(process.node(), _ -> new MapLeaseTable());
    SimulatedReplica replica = new SimulatedReplica(this, process, durable.copy());
    replicas.put(process.node(), replica);
    ports.remove(process.node());
    if (replica.applied() > 0) {
      world.count(Occurrence.STARTED_FROM_SNAPSHOT);
    }
    log.clearLeader(process.node());
    return replica;
  }

  /** Sets a member's wall clock to a random time within a range of three years. */
  void stepWallClock(String node) {
    world.count(Occurrence.WALL_CLOCK_STEPPED);
    wallSeconds.put(node, world.random().nextLong(1_600_000_000L, 1_700_000_000L));
  }

  long wallSeconds(String node) {
    return wallSeconds.getOrDefault(node, 1_650_000_000L);
  }

  /** Returns a member's durable term, which a vote raises before it learns of the new leader. */
  long termOf(String node) {
    return terms.getOrDefault(node, 0L);
  }

  void enterTerm(String node, long term) {
    terms.merge(node, term, Math::max);
  }

  /** Persists a member's applied state. */
  void save(String node) {
    if (members.contains(node)) {
      disks.put(node, replica(node).table().copy());
    }
  }

  /** Sends a message to every other member. */
  void toOthers(String node, Consumer<SimulatedReplica> message) {
    for (String other : members) {
      if (!other.equals(node)) {
        network.send(node, other, () -> inProcess(other, message));
      }
    }
  }

  /** Runs work in a member's current process. */
  void inProcess(String node, Consumer<SimulatedReplica> work) {
    SimulatedReplica replica = replicas.get(node);
    if (replica != null) {
      replica.process().run(() -> work.accept(replica));
    }
  }

  /** Returns whether a node is running and can exchange messages with a quorum. */
  boolean hasMajority(String node) {
    long reached =
        members.stream()
            .filter(member -> isRunning(member) && network.connects(node, member))
            .count();
    return isRunning(node) && reached > members.size() / 2;
  }

  private boolean isRunning(String node) {
    SimulatedReplica replica = replicas.get(node);
    return replica != null && replica.process().isRunning();
  }

  long roundTripNanos() {
    return world.between(behaviour.roundTripNanosMin(), behaviour.roundTripNanosMax());
  }

  /** Returns what a member would estimate from the fastest round trips. */
  Duration commitTime() {
    return Duration.ofNanos(2 * behaviour.roundTripNanosMin());
  }

  long appendDelayNanos() {
    return world.between(0, behaviour.appendNanosMax());
  }

  boolean sendsSnapshots() {
    return world.chance(behaviour.snapshotChance());
  }

  /** Randomly delivers an expiry proposal again later, possibly to the next leader. */
  void mayForward(String from, Batch expiry) {
    if (world.chance(behaviour.forwardChance())) {
      world.after(world.between(0, FORWARD_NANOS_MAX), () -> forward(from, expiry));
    }
  }

  private void forward(String from, Batch expiry) {
    world.count(Occurrence.EXPIRY_LATE);
    log.leader()
        .ifPresent(to ->
            network.send(
                from,
                to,
                () -> inProcess(to, leader -> leader.receive(List.of(expiry), (_, _) -> {}))));
  }

  /** Proposes the expiry of every lease, waiter and session, regardless of renewals. */
  void proposeUndueExpiry() {
    log.leader().ifPresent(node -> inProcess(node, SimulatedGroup::expireEverything));
  }

  private static void expireEverything(SimulatedReplica leader) {
    List<Command> all = new ArrayList<>();
    for (LeaseReading reading : leader.table().leases()) {
      HeldLease lease = reading.lease();
      all.add(new Command.Expire(lease.name(), lease.holder().session(), lease.acquisitionId()));
      for (Waiter waiter : lease.queue()) {
        all.add(
            new Command.Expire(lease.name(), waiter.holder().session(), waiter.acquisitionId()));
      }
    }
    leader.table().sessions().forEach(each -> all.add(new Command.ExpireSession(each.id())));
    leader.receive(List.of(Batch.ofStore(all)), (_, _) -> {});
  }

  void notifyApplied(SimulatedReplica replica, SimulatedLog.LogEntry entry, EntryOutcome outcome) {
    observers.forEach(observer -> observer.applied(replica, entry, outcome));
  }

  /** Starts an election if no leader has had a quorum for an election timeout. */
  private void checkLeader() {
    world.after(LEADER_CHECK_NANOS, this::checkLeader);
    if (log.leader().filter(this::hasMajority).isPresent()) {
      leaderlessSinceNanos = Long.MIN_VALUE;
      return;
    }
    if (leaderlessSinceNanos == Long.MIN_VALUE) {
      leaderlessSinceNanos = world.nanos();
      electionTimeoutNanos =
          log.term() == 0 ? 0 : world.between(electionNanosMin, 2 * electionNanosMin);
    }
    if (world.nanos() - leaderlessSinceNanos >= electionTimeoutNanos) {
      electRandomMember();
    }
  }

  /** Elects a random member that reaches a quorum, possibly the current leader in a new term. */
  void electRandomMember() {
    List<String> candidates = members.stream().filter(this::hasMajority).toList();
    if (!candidates.isEmpty()) {
      elect(candidates.get(world.random().nextInt(candidates.size())));
    }
  }

  /** Makes a member the leader. */
  void elect(String node) {
    long keep = world.random().nextLong(log.committed(), log.size() + 1);
    if (log.size() > keep) {
      world.count(Occurrence.UNCOMMITTED_DROPPED);
    }
    long term = log.elect(node, keep);
    // Only as many members vote as the quorum needs, so that the former leader may be unaware.
    Stream.concat(
            Stream.of(node),
            members.stream()
                .filter(voter ->
                    !voter.equals(node) && isRunning(voter) && network.connects(node, voter))
                .sorted(Comparator.comparing(voter -> replica(voter).considersItselfLeader())))
        .limit(members.size() / 2 + 1)
        .forEach(voter -> enterTerm(voter, term));
    if (term > 1) {
      world.count(Occurrence.LEADER_CHANGED);
    }
    long first = log.size();
    world.log(() -> "%s leads in term %d from %d on".formatted(node, term, first));
    world.mark(term);
    leaderlessSinceNanos = Long.MIN_VALUE;
    inProcess(node, replica -> replica.lead(term, first));
  }

  MapLeaseTable leaderTable() {
    return replica(log.leader().orElseThrow()).table();
  }

  /** Returns the leader, or empty if no leader has a quorum. */
  Optional<String> leader() {
    return log.leader().filter(this::hasMajority);
  }
}
