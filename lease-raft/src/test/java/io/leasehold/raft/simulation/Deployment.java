package io.leasehold.raft.simulation;

import io.leasehold.raft.simulation.SimulatedNode.NodeWatcher;
import io.leasehold.raft.simulation.Violation.Rule;
import io.leasehold.store.core.MapLeaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The members and remote clients of one seed, with their faults and the store's invariants. */
record Deployment(
    Plan plan,
    World world,
    SimulatedGroup group,
    GrantHistory history,
    HolderInvariants holders,
    List<SimulatedNode> nodes,
    Faults faults) {

  /**
   * Starts all nodes, but no faults.
   *
   * @param format the newest entry format that all members read
   * @param watcher is not notified of these first starts
   */
  static Deployment start(Plan plan, int format, boolean tracing, NodeWatcher watcher) {
    World world = new World(plan.seed());
    if (tracing) {
      world.startTracing();
    }
    SimulatedNetwork network = new SimulatedNetwork(world);
    network.setConditions(plan.networkConditions());
    List<String> names = IntStream.rangeClosed(1, plan.nodes()).mapToObj(i -> "n" + i).toList();
    SimulatedGroup group = new SimulatedGroup(world, network, names, plan.limits(), format);
    group.setBehaviour(plan.behaviour());
    GrantHistory history = new GrantHistory(world);
    List<SimulatedNode> nodes = new ArrayList<>();
    HolderInvariants holders = new HolderInvariants(world, history, nodes);
    group.observe(new LogInvariants(world, history));
    group.observe(new MessageLimits(world, plan.clientOptions().batchSize()));
    names.forEach(name -> nodes.add(new SimulatedNode(world, group, plan, name, List.of(watcher))));
    for (int i = 1; i <= plan.remoteClients(); i++) {
      nodes.add(new SimulatedNode(world, group, plan, "c" + i, List.of(watcher)));
    }
    return new Deployment(
        plan, world, group, history, holders, nodes, new Faults(world, group, nodes, plan));
  }

  /** Throws if the store has a holder or a waiter. */
  void checkNothingIsHeld() {
    checkEmpty(group);
  }

  static void checkEmpty(SimulatedGroup group) {
    MapLeaseTable.Contents table = group.leaderTable().contents();
    if (!table.leases().isEmpty() || !table.claims().isEmpty()) {
      throw new Violation(Rule.NO_ORPHAN, "all users have ended, but left " + table.leases());
    }
  }
}
