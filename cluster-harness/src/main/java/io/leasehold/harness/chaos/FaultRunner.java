package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import io.leasehold.harness.chaos.Network.Undo;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Injects and reverts planned faults. A fault that is impossible on this host or at this moment is
 * recorded as not injected. Confined to the run's thread.
 */
final class FaultRunner {

  private static final Duration TRANSFER_LIMIT = Duration.ofSeconds(4);
  private static final Duration LARGE_SESSION_LIMIT = Duration.ofMinutes(3);

  private final List<ChaosNode> nodes;
  private final FaultTargets eligible;
  private final Network network;
  private final Shims shims;
  private final Duplicates duplicates;
  private final RunLog log;
  private final Map<Planned, Active> active = new LinkedHashMap<>();
  private int lastId;

  /**
   * @param term the killed leader's term; 0 for other faults
   * @param degradesLeader whether the fault has degraded the link of a leader
   */
  private record Active(
      int id, List<String> targets, Undo undo, long term, boolean degradesLeader) {}

  FaultRunner(
      List<ChaosNode> nodes,
      List<ChaosNode> clients,
      Network network,
      Shims shims,
      Duplicates duplicates,
      RunLog log) {
    this.nodes = List.copyOf(nodes);
    this.eligible = new FaultTargets(nodes, clients, this::hasActiveFault);
    this.network = network;
    this.shims = shims;
    this.duplicates = duplicates;
    this.log = log;
  }

  /** Returns a fault ID that is unique within the run. */
  int nextId() {
    return ++lastId;
  }

  boolean hasEligibleTarget(Planned fault) {
    return eligible.existFor(fault);
  }

  void begin(Planned fault) throws IOException {
    int id = nextId();
    List<ChaosNode> victims = eligible.of(fault);
    List<String> targets = victims.stream().map(ChaosNode::id).toList();
    try {
      if (victims.isEmpty()) {
        throw new FaultNotPossibleException("no eligible node at that time");
      }
      boolean disturbs = disturbs(fault);
      if (fault.kind() == FaultKind.POWER) {
        for (ChaosNode node : victims) {
          node.disk().requireMounted();
        }
      }
      if (fault.kind().startsDuplicate()) {
        duplicates.start(id, fault.kind(), victims.getFirst());
        log.begins(id, fault.kind(), targets, fault.parameters(), disturbs, means(fault.kind()));
      } else if (isProcessFault(fault.kind())) {
        boolean killsLeader =
            fault.kind() == FaultKind.KILL && fault.targetsLeader() && victims.getFirst().leads();
        long term = killsLeader ? victims.getFirst().term() : 0;
        log.begins(id, fault.kind(), targets, fault.parameters(), disturbs, means(fault.kind()));
        Undo undo = injectProcessFault(fault, victims);
        active.put(fault, new Active(id, targets, undo, term, false));
      } else {
        // Record the fault once it is injected, with a timestamp that precedes its effects.
        long before = log.now();
        boolean degradesLeader = degradesLeader(fault, targets);
        Undo undo = injectEnvironmentFault(fault, victims.getFirst());
        log.beginsAt(
            before, id, fault.kind(), targets, fault.parameters(), disturbs, means(fault.kind()));
        active.put(fault, new Active(id, targets, undo, 0, degradesLeader));
      }
    } catch (FaultNotPossibleException e) {
      log.notInjected(
          id, fault.kind(), targets, fault.parameters(), String.valueOf(e.getMessage()));
    }
  }

  void end(Planned fault) throws IOException {
    Active ended = active.remove(fault);
    if (ended != null) {
      Map<String, String> measured = ended.term() == 0 ? Map.of() : electionsSince(ended.term());
      if (ended.degradesLeader() || degradesLeader(fault, ended.targets())) {
        measured = Map.of(Fault.DEGRADED_LEADER, "true");
      }
      ended.undo().undo();
      log.ends(ended.id(), fault.kind(), ended.targets(), measured);
    }
  }

  private boolean degradesLeader(Planned fault, List<String> targets) {
    boolean degrades =
        fault.kind() == FaultKind.SLOW
            || fault.kind() == FaultKind.LOSSY
            || (fault.kind() == FaultKind.DELAY && fault.parameter("how").startsWith("delay"));
    return degrades && nodes.stream().anyMatch(node -> targets.contains(node.id()) && node.leads());
  }

  private Map<String, String> electionsSince(long term) {
    long latest = nodes.stream().mapToLong(ChaosNode::term).reduce(term, Math::max);
    return Map.of(Fault.ELECTIONS, String.valueOf(latest - term));
  }

  /**
   * Builds a large session on a follower, whose replies cross the network, and starts a burst of
   * hand-overs to it. The checker tolerates no loss or delay because of this. A later fault ends
   * the session.
   *
   * @return the follower; empty if the cluster has none
   */
  Optional<ChaosNode> buildLargeSession() throws IOException {
    FaultKind kind = FaultKind.LARGE_SESSION;
    int id = nextId();
    if (nodes.size() < 2) {
      log.notInjected(id, kind, List.of(), Map.of(), "at least two nodes are required");
      return Optional.empty();
    }
    int place = nodes.get(0).leads() ? 1 : 0;
    ChaosNode holder = nodes.get(place);
    ChaosNode other = nodes.get(1 - place);
    log.begins(id, kind, List.of(holder.id()), Map.of(), false, means(kind));
    String contended = other.ask("block", LARGE_SESSION_LIMIT);
    String held = holder.ask("grow", LARGE_SESSION_LIMIT);
    log.say("%s holds %s leases and waits for %s", holder.id(), held, contended);
    other.send("unblock");
    log.ends(id, kind, List.of(holder.id()), Map.of());
    return Optional.of(holder);
  }

  /** Prepares the faults that need something from before the warm-up. */
  void prepare() throws IOException {
    duplicates.copyDirectories(nodes);
  }

  /** Reverts all active faults. */
  void endAll() throws IOException {
    for (Planned fault : new ArrayList<>(active.keySet())) {
      end(fault);
    }
    duplicates.stopAll();
  }

  /** Whether no fault is active, apart from strays and clones. */
  boolean isIdle() {
    return active.isEmpty();
  }

  private boolean hasActiveFault(ChaosNode node) {
    return active.values().stream().anyMatch(fault -> fault.targets().contains(node.id()));
  }

  private static boolean isProcessFault(FaultKind kind) {
    return switch (kind) {
      case KILL, PAUSE, RESTART, RESTART_ALL, POWER, WIPE, HEAP, CLIENT_KILL, CLIENT_PAUSE -> true;
      case PARTITION,
          CLIENT_PARTITION,
          CLIENT_LINK,
          HOLDER,
          LEADER,
          SLOW,
          DELAY,
          LOSSY,
          TRANSFER,
          WALL,
          DRIFT,
          FSYNC,
          DISK,
          LOG,
          LOCKED_LOG,
          LARGE_SESSION,
          STRAY,
          CLONE ->
          false;
    };
  }

  /**
   * Whether the checker tolerates delays and losses for the fault's whole duration. A wall-clock
   * jump, a stray or a clone excuses nothing. When a single process restarts, only its exit and
   * startup are excused; the others must keep working while it is down.
   */
  private static boolean disturbs(Planned fault) {
    return switch (fault.kind()) {
      case WALL, DRIFT, KILL, RESTART, TRANSFER, WIPE, LARGE_SESSION, CLIENT_KILL, STRAY, CLONE ->
          false;
      case CLIENT_PAUSE, CLIENT_PARTITION, CLIENT_LINK -> true;
      case POWER -> fault.parameter("scope").equals("all");
      case PAUSE,
          PARTITION,
          HOLDER,
          LEADER,
          SLOW,
          DELAY,
          LOSSY,
          FSYNC,
          DISK,
          RESTART_ALL,
          HEAP,
          LOG,
          LOCKED_LOG ->
          true;
    };
  }

  private Undo injectProcessFault(Planned fault, List<ChaosNode> victims) throws IOException {
    ChaosNode victim = victims.getFirst();
    switch (fault.kind()) {
      case PAUSE, CLIENT_PAUSE -> {
        victim.pause();
        return victim::resume;
      }
      case HEAP -> {
        victim.exhaustHeap(fault.length());
        return victim::awaitHeap;
      }
      case RESTART -> victim.close();
      case POWER -> losePower(victims);
      case WIPE -> victim.wipe();
      default -> {
        for (ChaosNode node : victims) {
          node.kill();
        }
      }
    }
    return () -> {
      for (ChaosNode node : victims) {
        node.start();
      }
    };
  }

  /** Freezes all targets before copying any disk, so that they lose power simultaneously. */
  private static void losePower(List<ChaosNode> victims) throws IOException {
    for (ChaosNode node : victims) {
      node.freeze();
    }
    for (ChaosNode node : victims) {
      node.disk().copy();
    }
    for (ChaosNode node : victims) {
      node.killAndWait();
      node.disk().mountCopy();
    }
  }

  private Undo injectEnvironmentFault(Planned fault, ChaosNode victim)
      throws IOException, FaultNotPossibleException {
    return switch (fault.kind()) {
      case PARTITION, HOLDER, LEADER, CLIENT_PARTITION ->
          network.cut(
              victim.id(), fault.parameter("direction"), fault.parameter("by").equals("reset"));
      case CLIENT_LINK ->
          network.cutLink(
              victim.id(),
              eligible.peerOf(victim, fault).id(),
              fault.parameter("direction"),
              fault.parameter("by").equals("reset"));
      case SLOW -> network.slow(victim.id(), fault.parameter("rate"));
      case DELAY -> network.delay(victim.id(), fault.parameter("how"));
      case TRANSFER -> transfer(victim);
      case LOSSY -> network.lose(victim.id(), fault.parameter("loss"));
      case WALL -> {
        shims.shiftWall(victim.control(), fault.parameter("seconds"));
        yield () -> shift(victim, "0");
      }
      case FSYNC -> {
        shims.setFsyncFault(victim.control(), fault.parameter("mode"));
        yield () -> {
          sync(victim, "");
          if (fault.parameter("mode").equals("eio")) {
            restart(victim);
          }
        };
      }
      case DISK -> {
        Undo emptied = victim.disk().fill();
        yield () -> {
          emptied.undo();
          restart(victim);
        };
      }
      case LOG -> {
        Path blocker = Files.writeString(victim.logBlocker(), "");
        yield () -> Files.deleteIfExists(blocker);
      }
      case LOCKED_LOG -> victim.lockLog();
      default -> throw new IllegalStateException(fault.kind() + " is done to processes");
    };
  }

  /** Transfers leadership to the node. There is nothing to revert. */
  private static Undo transfer(ChaosNode target) throws FaultNotPossibleException {
    String outcome;
    try {
      outcome = target.ask("transfer", TRANSFER_LIMIT);
    } catch (IOException e) {
      outcome = String.valueOf(e.getMessage());
    }
    if (!outcome.equals("true")) {
      throw new FaultNotPossibleException("leadership transfer failed: " + outcome);
    }
    return () -> {};
  }

  /** Restarts the node, because a member stops participating after a disk failure. */
  private static void restart(ChaosNode victim) throws IOException {
    if (victim.isReady()) {
      victim.kill();
      victim.start();
    }
  }

  private void shift(ChaosNode victim, String seconds) throws IOException {
    try {
      shims.shiftWall(victim.control(), seconds);
    } catch (FaultNotPossibleException e) {
      throw new IOException(e);
    }
  }

  private void sync(ChaosNode victim, String mode) throws IOException {
    try {
      shims.setFsyncFault(victim.control(), mode);
    } catch (FaultNotPossibleException e) {
      throw new IOException(e);
    }
  }

  private String means(FaultKind kind) {
    return switch (kind) {
      case PARTITION, HOLDER, LEADER, SLOW, DELAY, LOSSY, CLIENT_PARTITION, CLIENT_LINK ->
          network.means();
      case HEAP -> "arrays allocated until OutOfMemoryError";
      case TRANSFER, LARGE_SESSION -> "the node's API";
      case WALL, FSYNC -> "a preloaded library";
      case DISK -> "a small ext4, filled";
      case LOG -> "a standard error stream that blocks";
      case LOCKED_LOG -> "a read hold that is never released, then a signal";
      case DRIFT -> "libfaketime";
      case KILL, PAUSE, RESTART, RESTART_ALL, CLIENT_KILL, CLIENT_PAUSE -> "signals";
      case WIPE -> "a signal, then deletion of the data directory";
      case POWER -> "a copy of the paused node's disk image";
      case STRAY, CLONE -> "a process in a spare pod";
    };
  }
}
