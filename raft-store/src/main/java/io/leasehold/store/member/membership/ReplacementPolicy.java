package io.leasehold.store.member.membership;

import io.leasehold.store.member.peers.ConfiguredMember;
import io.leasehold.store.member.peers.LeaderView;
import io.leasehold.store.member.peers.PeerInfo;
import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides when the leader replaces a member that has lost its data directory (correctness.md, P21).
 * Does no I/O. Not thread-safe.
 */
final class ReplacementPolicy {

  /**
   * The longest time between polls. A longer one, as after a local pause, restarts the delay before
   * every pending replacement.
   */
  static final Duration GAP_MAX = Duration.ofSeconds(4);

  static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final Duration delay;
  private final ReplacementLimit limit;
  private final Ticker ticker;
  private final Map<String, Wait> waits = new HashMap<>();
  private long polledNanos;
  private boolean changing;

  /**
   * The result of one poll by the leader, which must have sent {@link ReplacementLimit#ages} as of
   * the previous decision.
   *
   * @param others the configuration without the leader
   * @param answers the responses by member name
   */
  record Poll(
      RaftGroupId group,
      List<ConfiguredMember> others,
      Map<String, PeerInfo> answers,
      LeaderView lead) {

    /** Counts only voters that respond with their configured data directories. */
    boolean reachedMajority() {
      List<ConfiguredMember> voters = others.stream().filter(ConfiguredMember::votes).toList();
      long intact = voters.stream().filter(this::isIntact).count();
      return 1 + intact > (1 + voters.size()) / 2;
    }

    private boolean isIntact(ConfiguredMember voter) {
      PeerInfo answer = answers.get(voter.member().id());
      return answer != null
          && answer.peer().equals(voter.peer())
          && answer.groupId().equals(Optional.of(group));
    }
  }

  sealed interface Step {}

  /** The delay before a member's replacement has started. */
  record Waiting(ConfiguredMember former) implements Step {}

  /** The delay before a member's replacement was interrupted, and must start over. */
  record Interrupted(ConfiguredMember former, String reason) implements Step {}

  /** The hourly limit postpones a replacement. */
  record Limited(ConfiguredMember former, Duration remaining) implements Step {}

  /** Replace a member, and then call {@link #finished}. */
  record Replace(ConfiguredMember former, RaftPeerId successor) implements Step {}

  private enum Phase {
    NEW,
    WAITING,
    LIMITED,
    /**
     * The replacement is recorded in the {@link ReplacementLimit}, and the next poll sends that
     * record to the other members.
     */
    ANNOUNCED
  }

  /**
   * A pending replacement, which waits while the same new data directory keeps responding at the
   * member's address.
   */
  private static final class Wait {
    final ConfiguredMember former;
    final RaftPeerId successor;
    final long sinceNanos;
    long dueNanos;
    Phase phase = Phase.NEW;
    boolean formerResponded;

    Wait(ConfiguredMember former, RaftPeerId successor, long sinceNanos, Duration delay) {
      this.former = former;
      this.successor = successor;
      this.sinceNanos = sinceNanos;
      this.dueNanos = sinceNanos + delay.toNanos();
    }
  }

  ReplacementPolicy(Duration delay, ReplacementLimit limit, Ticker ticker) {
    this.delay = delay;
    this.limit = limit;
    this.ticker = ticker;
  }

  /** Returns the steps that a poll leads to, with at most one replacement at a time. */
  List<Step> decide(Poll poll) {
    long now = ticker.nanos();
    List<Step> steps = new ArrayList<>();
    if (now - polledNanos > GAP_MAX.toNanos()) {
      steps.addAll(reset("the leader was paused"));
    }
    polledNanos = now;
    retain(poll.others());
    for (ConfiguredMember member : poll.others()) {
      PeerInfo answer = poll.answers().get(member.member().id());
      if (answer != null) { // A missed poll neither starts nor interrupts a wait.
        observe(member, answer, poll, steps);
      }
    }
    return steps;
  }

  private void observe(ConfiguredMember member, PeerInfo answer, Poll poll, List<Step> steps) {
    String name = member.member().id();
    long now = polledNanos;
    boolean replaceable = member.isReplaceableBy(answer, poll.group());
    Wait wait = waits.remove(name);
    if (wait != null
        && !(replaceable && wait.former.equals(member) && wait.successor.equals(answer.peer()))) {
      if (!changing) {
        steps.add(
            new Interrupted(member, "it responds with another data directory, role or address"));
      }
      wait = null;
    }
    if (!replaceable) {
      return;
    }
    if (wait == null) {
      wait = new Wait(member, answer.peer(), now, delay);
    } else if (!poll.lead().silentFor(Duration.ofNanos(now - wait.sinceNanos)).contains(name)) {
      // The former peer has responded, so restart the wait. An old connection may still reach it
      // while its address leads to the new node.
      if (!wait.formerResponded) {
        steps.add(
            new Interrupted(member, "its original data directory still acknowledges entries"));
      }
      Phase phase = wait.phase == Phase.LIMITED ? Phase.LIMITED : Phase.WAITING;
      wait = new Wait(member, answer.peer(), now, delay);
      wait.phase = phase;
      wait.formerResponded = true;
    }
    waits.put(name, wait);
    advance(wait, poll, now).ifPresent(steps::add);
  }

  private Optional<Step> advance(Wait wait, Poll poll, long now) {
    Phase previous = wait.phase;
    Optional<Duration> remaining = limit.remaining(wait.former.peer());
    if (remaining.isPresent()) {
      wait.phase = Phase.LIMITED;
      return previous == Phase.LIMITED
          ? Optional.empty()
          : Optional.of(new Limited(wait.former, remaining.get()));
    }
    wait.phase = Phase.WAITING;
    if (previous == Phase.NEW) {
      return Optional.of(new Waiting(wait.former));
    }
    if (changing || now - wait.dueNanos < 0 || !poll.reachedMajority()) {
      return Optional.empty();
    }
    limit.starting(wait.former.peer());
    if (previous != Phase.ANNOUNCED) {
      wait.phase = Phase.ANNOUNCED;
      return Optional.empty();
    }
    changing = true;
    return Optional.of(new Replace(wait.former, wait.successor));
  }

  /** Notes that a replacement has ended. One that failed is retried after a pause. */
  void finished(Replace change) {
    changing = false;
    Wait wait = waits.get(change.former().member().id());
    if (wait != null && wait.successor.equals(change.successor())) {
      long retryNanos = ticker.nanos() + RETRY_PAUSE.toNanos();
      wait.dueNanos = retryNanos - wait.dueNanos > 0 ? retryNanos : wait.dueNanos;
    }
  }

  /** Ends all waits, because this node is not the leader or has stopped polling. */
  List<Step> reset(String reason) {
    List<Step> steps =
        waits.values().stream().<Step>map(wait -> new Interrupted(wait.former, reason)).toList();
    waits.clear();
    return steps;
  }

  /** Forgets the waits for peers that have been replaced or removed. */
  void retain(List<ConfiguredMember> members) {
    waits
        .values()
        .removeIf(
            wait -> members.stream().noneMatch(each -> each.peer().equals(wait.former.peer())));
  }
}
