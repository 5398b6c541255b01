package io.leasehold.harness.drill;

import io.leasehold.harness.drill.Step.Flag;
import io.leasehold.harness.drill.Step.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The expected state of a cluster, and the steps that the manual permits in it.
 *
 * @param settings the flags of the first step
 * @param tls whether TLS is on now
 * @param replaced the members that may have used their one automatic replacement per hour
 */
record ClusterModel(
    List<String> voters,
    List<String> listeners,
    Set<Flag> settings,
    boolean tls,
    Set<String> replaced) {

  static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");
  static final ClusterModel NONE =
      new ClusterModel(List.of(), List.of(), Set.of(), false, Set.of());

  List<String> members() {
    return Stream.concat(voters.stream(), listeners.stream()).sorted().toList();
  }

  /** Returns how many voters may fail when all are healthy. */
  int tolerance() {
    return (voters.size() - 1) / 2;
  }

  /** Returns the permitted targets; empty if this kind of step is not permitted now. */
  List<String> targets(Kind kind) {
    if (voters.isEmpty() != (kind == Kind.START)) {
      return List.of();
    }
    List<String> membersOrAll = Stream.concat(members().stream(), Stream.of(Step.ALL)).toList();
    return switch (kind) {
      case START, RESTORE -> List.of("1", "3");
      case ADD -> NAMES.stream().filter(name -> !members().contains(name)).toList();
      case REMOVE -> voters.size() > 1 ? members() : listeners;
      case WIPE -> tolerance() > 0 ? members() : listeners;
      case MOVE, RESTART -> membersOrAll;
      case REBUILD_TABLE, SNAPSHOT, BACKUP, RECOVER -> members();
      case TRANSFER -> voters.size() > 1 ? voters : List.of();
      case RENEW -> tls ? membersOrAll : List.of();
      case ROTATE_CA, MAP_IDENTITY -> tls ? List.of(Step.ALL) : List.of();
      case SWITCH_TLS -> settings.contains(Flag.TLS) ? List.of(Step.ALL) : List.of();
    };
  }

  /** Returns why a step is not permitted; empty if it is. */
  Optional<String> objection(Step step) {
    List<String> targets = targets(step.kind());
    if (!targets.contains(step.target())) {
      return Optional.of(
          voters.isEmpty()
              ? "begin with 'start 1' or 'start 3'"
              : "its possible targets at that point are " + targets);
    }
    if (step.kind() == Kind.WIPE
        && step.has(Flag.AUTO_REPLACE)
        && (!settings.contains(Flag.AUTO_REPLACE) || replaced.contains(step.target()))) {
      return Optional.of(
          "auto-replace must be set at the start, and replaces a member once an hour");
    }
    if (step.kind() == Kind.RESTART && step.has(Flag.TOGETHER) && !step.target().equals(Step.ALL)) {
      return Optional.of("'together' needs the target 'all'");
    }
    ClusterModel next = after(step);
    boolean betweenOneAndTwo =
        !step.kind().createsCluster() && voters.size() + next.voters.size() == 3;
    if (betweenOneAndTwo && (step.has(Flag.KILLED) || step.fault().isPresent())) {
      return Optional.of("a change between one and two voters tolerates no failure");
    }
    return step.fault().flatMap(fault -> next.objectionToFault(step, fault));
  }

  private Optional<String> objectionToFault(Step step, Fault fault) {
    String victim = fault.victim();
    boolean isLeaving =
        step.kind() == Kind.REMOVE && !step.has(Flag.KILLED) && victim.equals(step.target());
    if (!victim.equals(Fault.LEADER) && !members().contains(victim) && !isLeaving) {
      return Optional.of("the fault's victim must be 'leader' or one of " + members());
    }
    if (fault.type() != Fault.Type.CRASH && voters.size() < 2) {
      return Optional.of("an I/O error needs two voters, because a leader change provokes it");
    }
    return Optional.empty();
  }

  ClusterModel after(Step step) {
    Set<String> nextVoters = new TreeSet<>(voters);
    Set<String> nextListeners = new TreeSet<>(listeners);
    Set<String> nextReplaced = new TreeSet<>(step.has(Flag.TOGETHER) ? Set.of() : replaced);
    switch (step.kind()) {
      case START -> {
        return created(Integer.parseInt(step.target()), step.flags(), step.has(Flag.TLS));
      }
      case RESTORE -> {
        return created(Integer.parseInt(step.target()), settings, tls);
      }
      case RECOVER -> {
        return created(step.has(Flag.SINGLE) ? 1 : 3, settings, tls);
      }
      case SWITCH_TLS -> {
        return new ClusterModel(voters, listeners, settings, !tls, Set.of());
      }
      case ADD -> (step.has(Flag.LISTENER) ? nextListeners : nextVoters).add(step.target());
      case REMOVE -> {
        nextVoters.remove(step.target());
        nextListeners.remove(step.target());
      }
      // Any wipe may use up the member's one automatic replacement per hour, because the leader may
      // replace it before the operator does.
      case WIPE -> nextReplaced.add(step.target());
      default -> {}
    }
    return new ClusterModel(
        List.copyOf(nextVoters),
        List.copyOf(nextListeners),
        settings,
        tls,
        Set.copyOf(nextReplaced));
  }

  private static ClusterModel created(int size, Set<Flag> settings, boolean tls) {
    return new ClusterModel(NAMES.subList(0, size), List.of(), settings, tls, Set.of());
  }
}
