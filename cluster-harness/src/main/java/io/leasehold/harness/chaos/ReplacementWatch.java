package io.leasehold.harness.chaos;

import io.leasehold.harness.chaos.FaultPlan.Planned;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Follows the automatic replacement of wiped members in the members' logs, and plans a kill when
 * one starts. Confined to the run's thread.
 */
final class ReplacementWatch {

  /** The roles of the members to kill during successive replacements, in rotation. */
  private static final List<String> ROLES = List.of("leader", "wiped", "other");

  private static final Duration DOWNTIME = Duration.ofSeconds(1);

  private final List<ChaosNode> members;
  private final ReplacementTally tally;
  private final RunLog log;
  private final Map<ChaosNode, LogFollower> logs = new HashMap<>();
  private @Nullable ChaosNode wiped;
  private int kills;

  ReplacementWatch(List<ChaosNode> members, ReplacementTally tally, RunLog log) {
    this.members = List.copyOf(members);
    this.tally = tally;
    this.log = log;
  }

  /**
   * Updates the tally.
   *
   * @param faultless whether no fault is active
   * @param at the time since the start of the fault plan
   * @return a kill to inject immediately, if a leader has just started a replacement
   */
  Optional<Planned> poll(boolean faultless, Duration at) throws IOException {
    ChaosNode outside = wiped;
    if (outside == null) {
      followNextWipe();
      return Optional.empty();
    }
    Optional<ChaosNode> leader = readLogs();
    if (!outside.rejoin().isPending()) {
      tally.returned();
      wiped = null;
      return Optional.empty();
    }
    if (leader.isPresent()) {
      return Optional.of(kill(leader.get(), outside, at));
    }
    boolean stable =
        faultless
            && members.stream().allMatch(ChaosNode::isServingCommands)
            && members.stream().anyMatch(ChaosNode::leads);
    if (!outside.status().contains("member") && tally.stillOutside(stable, log.now())) {
      log.say(
          "%s was NOT REPLACED within %s s without faults; adding it manually",
          outside.id(), ReplacementTally.DUE.toSeconds());
    }
    return Optional.empty();
  }

  private void followNextWipe() throws IOException {
    Optional<ChaosNode> next =
        members.stream().filter(member -> member.rejoin().isPending()).findFirst();
    if (next.isPresent()) {
      wiped = next.get();
      tally.wiped(next.get().id(), log.now());
      for (ChaosNode member : members) {
        logs.put(member, new LogFollower(member.logFile()));
      }
    }
  }

  /** Returns the member that has just started the replacement, if any. */
  private Optional<ChaosNode> readLogs() throws IOException {
    Optional<ChaosNode> leader = Optional.empty();
    for (Map.Entry<ChaosNode, LogFollower> each : logs.entrySet()) {
      for (String line : each.getValue().newLines()) {
        if (tally.logged(line, log.now())) {
          leader = Optional.of(each.getKey());
        }
      }
    }
    return leader;
  }

  private Planned kill(ChaosNode leader, ChaosNode outside, Duration at) {
    log.say("%s replaces %s", leader.id(), outside.id());
    List<ChaosNode> others = new ArrayList<>(members);
    others.removeAll(List.of(leader, outside));
    int turn = kills++ % ROLES.size();
    ChaosNode victim = List.of(leader, outside, others.getFirst()).get(turn);
    return new Planned(
        FaultKind.KILL,
        at,
        DOWNTIME,
        members.indexOf(victim),
        Map.of("replacement", ROLES.get(turn)));
  }
}
