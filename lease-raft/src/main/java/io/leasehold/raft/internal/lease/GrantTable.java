package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.meters.ClientMetrics;
import io.leasehold.raft.internal.runtime.ClientRuntime;
import io.leasehold.raft.internal.session.LiveSession;
import io.leasehold.raft.internal.session.RenewalSchedule;
import io.leasehold.time.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client's grants and their deadline timer. Grants share the session's renewal time and are
 * grouped by validity period, so the cost of a renewal does not depend on their number, and the
 * first group has the next deadline. Confined to the strand.
 */
final class GrantTable {

  private final ClientRuntime runtime;
  private final Consumer<Grant> onDeadline;
  private final DeadlineWatch watch;
  private final RenewalSchedule schedule;
  private final ClientMetrics meters;
  private final TreeMap<Long, List<Grant>> byValidity = new TreeMap<>();
  private Timer.@Nullable Cancellable wakeUp;
  private long wakeUpNanos;
  private int count;

  /**
   * @param onDeadline must end and {@link #remove} the overdue grant that it receives
   */
  GrantTable(
      ClientRuntime runtime,
      Consumer<Grant> onDeadline,
      DeadlineWatch watch,
      RenewalSchedule schedule,
      ClientMetrics meters) {
    this.runtime = runtime;
    this.onDeadline = onDeadline;
    this.watch = watch;
    this.schedule = schedule;
    this.meters = meters;
  }

  void add(Grant grant) {
    List<Grant> grants = byValidity.computeIfAbsent(grant.validityNanos(), _ -> new ArrayList<>());
    grants.add(grant);
    grant.slot = grants.size() - 1;
    watch.cover(grant);
    scheduleDeadlineCheck();
    schedule.add(grant.renewalIntervalNanos(), grant.validityNanos(), runtime.nowNanos());
    schedule.addClaims(grant.validityNanos(), 1);
  }

  void remove(Grant grant) {
    List<Grant> grants = byValidity.get(grant.validityNanos());
    if (grants != null && grant.slot >= 0) {
      Grant last = grants.removeLast();
      if (last != grant) {
        last.slot = grant.slot;
        grants.set(last.slot, last);
      }
      grant.slot = -1;
      schedule.addClaims(grant.validityNanos(), -1);
      schedule.remove(grant.renewalIntervalNanos(), grant.validityNanos());
      if (grants.isEmpty()) {
        byValidity.remove(grant.validityNanos());
      }
    }
    count(grant, false);
  }

  /** Includes a grant of this table in the gauge of held leases, or excludes it. */
  void count(Grant grant, boolean counted) {
    if (grant.counted != counted) {
      grant.counted = counted;
      count += counted ? 1 : -1;
      meters.held(count);
    }
  }

  List<Grant> all() {
    List<Grant> all = new ArrayList<>();
    byValidity.values().forEach(all::addAll);
    return all;
  }

  /** Ends overdue grants, so that a late renewal cannot revive them. */
  void endOverdue() {
    long nowNanos = runtime.nowNanos();
    List<Grant> overdue = new ArrayList<>();
    for (List<Grant> grants : byValidity.values()) {
      int before = overdue.size();
      for (Grant grant : grants) {
        if (grant.remainingNanos(nowNanos) <= 0) {
          overdue.add(grant);
        } else {
          break; // a group shares one deadline
        }
      }
      if (overdue.size() == before) {
        break; // later groups have later deadlines
      }
    }
    overdue.forEach(onDeadline);
  }

  /**
   * Ends overdue grants, then moves the deadlines (correctness.md, P8). A grant that becomes
   * overdue between the two steps ends too, because another thread may have seen it invalid.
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

  private @Nullable Grant nearest() {
    return byValidity.isEmpty() ? null : byValidity.firstEntry().getValue().getFirst();
  }

  private void scheduleDeadlineCheck() {
    Grant next = nearest();
    if (next == null) {
      return;
    }
    long remainingNanos = Math.max(0, next.remainingNanos(runtime.nowNanos()));
    long dueNanos = runtime.nowNanos() + remainingNanos;
    if (wakeUp != null && wakeUpNanos - dueNanos <= 0) {
      return; // an earlier check is already scheduled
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
    scheduleDeadlineCheck();
    if (!runtime.isClosing()) { // a close takes grants from this table before they are released
      watch.checked(nearest());
    }
  }

  /** Schedules the next deadline check again, in case an error has dropped it. */
  void reschedule() {
    cancelWakeUp();
    woken();
  }

  void stop() {
    cancelWakeUp();
    watch.stop();
  }

  private void cancelWakeUp() {
    if (wakeUp != null) {
      wakeUp.cancel();
      wakeUp = null;
    }
  }
}
