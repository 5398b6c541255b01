package io.leasehold.store.member.membership;

import io.leasehold.store.member.peers.WorkState;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether a voter that has finished its own work must keep voting for the work of others.
 * It has no I/O and no clock, and serves one stop. Not thread-safe.
 *
 * <p>The voter leaves if the others that stay are a quorum. Two voters cannot both rely on each
 * other, because each reports that it has finished before it asks. A voter that stays now makes the
 * same decision when it has finished.
 */
final class LingerPolicy {

  /** How much later than this member another one may begin its part of a common stop. */
  static final Duration STOP_SKEW_MAX = Duration.ofSeconds(2);

  private final long finishedNanos;
  private final Set<String> awaited;
  private final Map<String, WorkState> work = new TreeMap<>();
  private final Set<String> staying = new HashSet<>();
  private final Map<String, Long> graceEndNanos = new HashMap<>();

  /**
   * @param finishedNanos when this member first reported that it has finished
   * @param awaited the members whose first response or failure is worth waiting for
   */
  LingerPolicy(long finishedNanos, Collection<String> awaited) {
    this.finishedNanos = finishedNanos;
    this.awaited = new HashSet<>(awaited);
  }

  /**
   * @param serves whether the member reports no problem
   */
  void responded(String member, WorkState state, boolean serves, long nowNanos) {
    failed(member);
    work.put(member, state);
    if (serves && !state.isFinished()) {
      staying.add(member);
    }
    if (state.stopping() && state.needs().isPositive()) {
      // Only the first report counts, so that no member can prolong the wait indefinitely.
      graceEndNanos.putIfAbsent(member, nowNanos + state.needs().toNanos());
    }
  }

  /** Forgets former members, which are no longer asked. */
  void retain(Collection<String> members) {
    awaited.retainAll(members);
    work.keySet().retainAll(members);
  }

  void failed(String member) {
    awaited.remove(member);
    work.remove(member);
    staying.remove(member);
  }

  /**
   * @param voters all voters, including this member
   */
  boolean mayLeave(Collection<String> voters, long nowNanos) {
    return voters.stream().filter(staying::contains).count() > voters.size() / 2
        || (awaited.isEmpty() && finishing(nowNanos).isEmpty() && !expectsStop(nowNanos));
  }

  /** Returns the sorted names of the members whose work is in its grace. */
  List<String> finishing(long nowNanos) {
    return work.entrySet().stream()
        .filter(each -> each.getValue().stopping() && each.getValue().needs().isPositive())
        .map(Map.Entry::getKey)
        .filter(member -> nowNanos - graceEndNanos.getOrDefault(member, nowNanos) < 0)
        .toList();
  }

  private boolean expectsStop(long nowNanos) {
    return nowNanos - finishedNanos < STOP_SKEW_MAX.toNanos()
        && work.values().stream().anyMatch(each -> !each.stopping() && each.needs().isPositive());
  }
}
