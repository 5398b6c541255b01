package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.RenewalSchedule;
import io.leasehold.raft.meters.ClientMetrics;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All holds of this node, in classes of equal life. They share their session's renewal, so that an
 * acknowledgement costs the same for one hold as for many, and the shortest-lived class has the
 * next deadline. Confined to the strand.
 */
final class GrantTable {

  private final ClientRuntime runtime;
  private final Consumer<Grant> onDeadline;
  private final RenewalSchedule schedule;
  private final ClientMetrics meters;
  private final TreeMap<Long, Set<Grant>> byValidity = new TreeMap<>();
  private Timer.@Nullable Cancellable wakeUp;
  private long wakeUpNanos;
  private int count;

  /**
   * @param onDeadline called for each hold whose deadline has passed; has to end it and to {@link
   *     #remove} it
   */
  GrantTable(
      ClientRuntime runtime,
      Consumer<Grant> onDeadline,
      RenewalSchedule schedule,
      ClientMetrics meters) {
    this.runtime = runtime;
    this.onDeadline = onDeadline;
    this.schedule = schedule;
    this.meters = meters;
  }

  void add(Grant grant) {
    if (byValidity
        .computeIfAbsent(grant.validityNanos(), life -> new LinkedHashSet<>())
        .add(grant)) {
      meters.held(++count);
    }
    wakeUpInTime();
    schedule.add(grant.renewalIntervalNanos());
  }

  void remove(Grant grant) {
    Set<Grant> grants = byValidity.get(grant.validityNanos());
    if (grants != null && grants.remove(grant)) {
      meters.held(--count);
      if (grants.isEmpty()) {
        byValidity.remove(grant.validityNanos());
      }
    }
    schedule.remove(grant.renewalIntervalNanos());
  }

  List<Grant> all() {
    List<Grant> all = new ArrayList<>();
    byValidity.values().forEach(all::addAll);
    return all;
  }

  /** Ends what has passed its deadline; a renewal that is heard of later cannot revive it. */
  void endOverdue() {
    long nowNanos = runtime.nowNanos();
    List<Grant> overdue = new ArrayList<>();
    for (Set<Grant> grants : byValidity.values()) {
      int before = overdue.size();
      for (Grant grant : grants) {
        if (grant.remainingNanos(nowNanos) <= 0) {
          overdue.add(grant);
        } else {
          break; // one class has one deadline
        }
      }
      if (overdue.size() == before) {
        break; // and longer lives have later ones
      }
    }
    overdue.forEach(onDeadline);
  }

  /**
   * Moves the deadlines, after what had passed its own is ended (CORRECTNESS.md, P8). What passed
   * it between is ended too: another thread may have seen that and said no already.
   */
  void renew(LiveSession session, long firstSentNanos) {
    endOverdue();
    long beforeNanos = session.renewedNanos();
    session.renewed(firstSentNanos);
    long sinceNanos = runtime.nowNanos() - beforeNanos;
    List<Grant> overdue = new ArrayList<>();
    byValidity.headMap(sinceNanos, true).values().forEach(overdue::addAll);
    overdue.forEach(onDeadline);
    if (!byValidity.isEmpty()) {
      long nearest = byValidity.firstKey();
      meters.deadlineMoved(nearest - sinceNanos, nearest);
    }
  }

  private void wakeUpInTime() {
    if (byValidity.isEmpty()) {
      return;
    }
    Grant next = byValidity.firstEntry().getValue().iterator().next();
    long remainingNanos = Math.max(0, next.remainingNanos(runtime.nowNanos()));
    long dueNanos = runtime.nowNanos() + remainingNanos;
    if (wakeUp != null && wakeUpNanos - dueNanos <= 0) {
      return; // it wakes earlier, and looks then
    }
    if (wakeUp != null) {
      wakeUp.cancel();
    }
    wakeUpNanos = dueNanos;
    wakeUp = runtime.wakeAfter(remainingNanos, this::woken);
  }

  private void woken() {
    wakeUp = null;
    endOverdue();
    wakeUpInTime();
  }

  /** Schedules the next deadline check again, in case an error has dropped it. */
  void reschedule() {
    stop();
    woken();
  }

  void stop() {
    if (wakeUp != null) {
      wakeUp.cancel();
      wakeUp = null;
    }
  }
}
