package io.leasehold.harness.check;

import io.leasehold.harness.check.History.NodeRun;
import io.leasehold.harness.check.history.Handle;
import io.leasehold.harness.check.history.HttpOwners;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the ages of sessions, which a history does not record. A node's processes follow one
 * another. Across nodes, the start of a process is no proof, because an old process opens a new
 * session after losing one. Its session is older only if it has kept receiving grants since before
 * the other process started. Immutable.
 */
final class SessionAges {

  /** A session cannot expire between two grants this close; the workload's session TTL is 30 s. */
  private static final long GAP_MAX_NANOS = 20_000_000_000L;

  private final History history;

  /** By the id of a granted reclaim: a time at which its session was already open. */
  private final Map<Long, Long> openSince = new HashMap<>();

  SessionAges(History history) {
    this.history = history;
    Map<NodeRun, Call> last = new HashMap<>();
    Map<NodeRun, Long> since = new HashMap<>();
    List<Call> grants =
        history.leases().stream()
            .flatMap(lease -> lease.calls().stream())
            .filter(call -> call.isGrant() && !HttpOwners.includes(call.handle()))
            .sorted(Comparator.comparingLong(Call::invokedAt))
            .toList();
    for (Call grant : grants) {
      NodeRun process = new NodeRun(grant.handle().node(), grant.handle().run());
      Call previous = last.put(process, grant);
      if (previous == null || grant.returnedAt() - previous.invokedAt() > GAP_MAX_NANOS) {
        since.remove(process);
      }
      long open = since.merge(process, grant.returnedAt(), Math::min);
      if (grant.invoke().reclaim()) {
        openSince.put(grant.id(), open);
      }
    }
  }

  /** Returns false if the session of a reclaim is certainly not newer than the holder's. */
  boolean mayBeNewer(Call reclaim, Handle holder) {
    Handle caller = reclaim.handle();
    if (HttpOwners.includes(caller)) {
      return true; // Each HTTP acquire opens a session.
    }
    if (caller.node().equals(holder.node())) {
      return caller.run() > holder.run();
    }
    return openSince.getOrDefault(reclaim.id(), Call.NEVER) >= history.nodeOf(holder).startedAt();
  }
}
