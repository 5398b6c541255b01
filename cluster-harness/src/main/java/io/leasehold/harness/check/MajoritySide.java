package io.leasehold.harness.check;

import io.leasehold.harness.check.FaultFreeTime.Disturbance;
import io.leasehold.harness.check.history.HistoryEvent.Digest;
import io.leasehold.harness.check.history.HistoryEvent.Fault;
import io.leasehold.harness.check.history.HistoryEvent.Life;
import io.leasehold.harness.check.history.HistoryHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Determines which nodes were on the majority's side during an interval: a node is if it and a
 * majority of the members were healthy <em>throughout</em> the interval. Faults that follow each
 * other within the interval thus count together. Immutable.
 *
 * <p>A node is unhealthy while it is the target of a fault, down, paused or not yet ready. A pod is
 * ready only once all nodes resolve its address. Every node stays unhealthy for the settle time. A
 * member also stays unhealthy until half that time after its replica is seen with a later grant. A
 * stall that the process observed counts too. Clock faults, leadership transfers, load, strays and
 * clones do not. A slow or lossy link of the leader makes every node unhealthy, because that leader
 * keeps leading.
 */
final class MajoritySide {

  /** The kinds of fault that leave their target healthy. */
  private static final Set<String> HARMLESS =
      Set.of("wall", "drift", "transfer", "large-session", "stray", "clone");

  /** The default longest election timeout, within which a stall can still cause an election. */
  private static final long AFTER_STALL_NANOS = 1_000_000_000L;

  private final List<String> members;
  private final List<FaultSpan> faults;
  private final Map<String, FaultFreeTime> healthy = new HashMap<>();

  MajoritySide(History history) {
    HistoryHeader header = history.header();
    this.members = header.members();
    this.faults =
        history.faults().stream()
            .filter(span -> span.fault().injected() && !span.isStall())
            .filter(span -> !HARMLESS.contains(span.fault().kind()))
            .toList();
    header.nodes().forEach(node -> healthy.put(node, healthyTime(history, node)));
  }

  boolean isMember(String node) {
    return members.contains(node);
  }

  /** Whether the node was on the majority's side for the whole interval. */
  boolean includes(String node, long from, long to) {
    return isHealthy(node, from, to) && healthyMembers(from, to) > members.size() / 2;
  }

  /** Whether all members were healthy for the whole interval. */
  boolean includesAll(long from, long to) {
    return healthyMembers(from, to) == members.size();
  }

  /** Whether all members but this one were healthy for the whole interval, and are a majority. */
  boolean includesAllBut(String member, long from, long to) {
    return members.size() > 2
        && members.stream().allMatch(other -> other.equals(member) || includes(other, from, to));
  }

  /** The faults that made a member unhealthy, in time order. */
  List<FaultSpan> memberFaults() {
    return faults.stream()
        .filter(span -> members.stream().anyMatch(member -> hits(span, member)))
        .toList();
  }

  private long healthyMembers(long from, long to) {
    return members.stream().filter(member -> isHealthy(member, from, to)).count();
  }

  private boolean isHealthy(String node, long from, long to) {
    FaultFreeTime time = healthy.get(node);
    return time != null && time.between(from, to);
  }

  private static boolean hits(FaultSpan span, String node) {
    return span.fault().targets().isEmpty()
        || span.fault().parameters().containsKey(Fault.DEGRADED_LEADER)
        || span.fault().targets().contains(node);
  }

  private FaultFreeTime healthyTime(History history, String node) {
    List<Disturbance> outages = downtimes(history, node);
    faults.stream()
        .filter(span -> hits(span, node))
        .forEach(span -> outages.add(new Disturbance(span.beganAt(), span.endedAt())));
    long settle = history.header().parameters().settleNanos();
    if (isMember(node)) {
      outages.replaceAll(outage -> {
        long caughtUp = caughtUpAt(history, node, outage.to());
        return new Disturbance(outage.from(), Math.max(outage.to(), caughtUp - settle / 2));
      });
    }
    List<Disturbance> stalls =
        history.faults().stream()
            .filter(span -> span.isStall() && hits(span, node))
            .map(span -> new Disturbance(span.beganAt(), span.endedAt() + AFTER_STALL_NANOS))
            .toList();
    return new FaultFreeTime(outages, settle).without(stalls);
  }

  /** The periods in which the node's process was down, starting or paused. */
  private static List<Disturbance> downtimes(History history, String node) {
    List<Disturbance> downtimes = new ArrayList<>();
    long since = Call.NEVER;
    boolean ready = true;
    for (Life life : history.lives()) {
      if (!life.node().equals(node)) {
        continue;
      }
      ready =
          switch (life.step()) {
            case READY -> true;
            case START, KILL, EXIT, CLOSE -> false;
            case PAUSE, RESUME -> ready;
          };
      since = Math.min(since, life.at());
      if (ready && life.step() != Life.Step.PAUSE) {
        downtimes.add(new Disturbance(since, life.at()));
        since = Call.NEVER;
      }
    }
    if (since != Call.NEVER) {
      downtimes.add(new Disturbance(since, Call.NEVER));
    }
    return downtimes;
  }

  /** When the member's replica first had a token that no replica had at the given instant. */
  private static long caughtUpAt(History history, String member, long instant) {
    long known =
        history.digests().stream()
            .filter(digest -> digest.before() <= instant)
            .mapToLong(Digest::lastToken)
            .max()
            .orElse(0);
    return history.digests().stream()
        .filter(digest -> digest.node().equals(member) && digest.lastToken() > known)
        .mapToLong(Digest::at)
        .min()
        .orElse(Call.NEVER);
  }
}
