package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Selects the processes that a planned fault targets. Confined to the run's thread. */
final class FaultTargets {

  private final List<ChaosNode> members;
  private final List<ChaosNode> clients;
  private final Predicate<ChaosNode> hasActiveFault;

  /**
   * @param hasActiveFault whether a process is the target of an active fault
   */
  FaultTargets(
      List<ChaosNode> members, List<ChaosNode> clients, Predicate<ChaosNode> hasActiveFault) {
    this.members = List.copyOf(members);
    this.clients = List.copyOf(clients);
    this.hasActiveFault = hasActiveFault;
  }

  /** Whether the fault has an eligible target now. */
  boolean existFor(Planned fault) {
    boolean lacksTask = fault.targetsSingleton() && singleton(members).isEmpty();
    return !lacksTask && !of(fault).isEmpty();
  }

  /** The fault's targets; empty if no process is eligible. */
  List<ChaosNode> of(Planned fault) {
    ChaosNode chosen = chosen(fault);
    return switch (fault.kind()) {
      case RESTART_ALL -> members.stream().filter(ChaosNode::isAlive).toList();
      case POWER ->
          fault.parameter("scope").equals("all")
              ? members.stream().filter(ChaosNode::isAlive).toList()
              : chosenOr(chosen, ChaosNode::isAlive);
      case KILL, CLIENT_KILL -> chosenOr(chosen, ChaosNode::isAlive);
      // Wiping two members at once could lose entries that only those two had acknowledged.
      case WIPE ->
          members.stream().anyMatch(member -> member.rejoin().isPending())
              ? List.of()
              : chosenOr(chosen, ChaosNode::isReady);
      // A transfer needs a leader, and a target without an active fault.
      case TRANSFER ->
          members.stream().noneMatch(ChaosNode::leads)
              ? List.of()
              : chosenOr(
                  chosen,
                  node ->
                      node.isReady()
                          && (fault.isPreparation() || !node.leads())
                          && !hasActiveFault.test(node));
      case PAUSE, RESTART, HEAP, CLIENT_PAUSE, CLIENT_PARTITION, CLIENT_LINK ->
          chosenOr(chosen, ChaosNode::isReady);
      case LOCKED_LOG -> chosenOr(chosen, node -> node.isReady() && !node.hasLockedLog());
      // Without a leader, use the planned node, which may become the next leader.
      case LEADER -> List.of(members.stream().filter(ChaosNode::leads).findFirst().orElse(chosen));
      // Any node counts as a holder, since all hold leases nearly all the time. Prefer a follower,
      // which is more likely to expose a bug.
      case HOLDER, LARGE_SESSION -> chosenOr(chosen, node -> node.isReady() && !node.leads());
      case PARTITION, SLOW, DELAY, LOSSY, WALL, DRIFT, FSYNC, DISK, LOG, STRAY, CLONE ->
          List.of(chosen);
    };
  }

  /** The member that a client is connected to, or else the one that the plan names. */
  ChaosNode peerOf(ChaosNode client, Planned fault) {
    List<String> status = client.status();
    return members.stream()
        .filter(member -> status.contains(member.id()))
        .findFirst()
        .orElse(members.get(fault.victim() % members.size()));
  }

  /**
   * Returns the process that the plan names. Client faults and faults that target the singleton
   * prefer the process that runs the singleton's task, and faults that target the leader prefer it.
   */
  private ChaosNode chosen(Planned fault) {
    boolean ofClient = fault.kind().targetsClient();
    List<ChaosNode> candidates = ofClient ? clients : members;
    ChaosNode named = candidates.get(fault.victim() % candidates.size());
    if (fault.targetsLeader()) {
      return members.stream().filter(ChaosNode::leads).findFirst().orElse(named);
    }
    return ofClient || fault.targetsSingleton() ? singleton(candidates).orElse(named) : named;
  }

  private static Optional<ChaosNode> singleton(List<ChaosNode> candidates) {
    return candidates.stream().filter(node -> node.status().contains("task")).findFirst();
  }

  private List<ChaosNode> chosenOr(ChaosNode chosen, Predicate<ChaosNode> eligible) {
    List<ChaosNode> candidates = clients.contains(chosen) ? clients : members;
    return eligible.test(chosen)
        ? List.of(chosen)
        : candidates.stream().filter(eligible).limit(1).toList();
  }
}
