package io.leasehold.harness.check;

import static java.util.Objects.requireNonNull;

import io.leasehold.LeaseEvent.Kind;
import io.leasehold.harness.check.history.HistoryEvent.Watched;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A grant in the store, which its holder or a watch has reported.
 *
 * @param hold null if the holder never learned of the grant
 * @param seen the first event with this token
 * @param revocation the first report of its revocation
 * @param ending the first report that it has left the store
 * @param startsAfter its earliest start, by the {@link TokenClock} and the lease's earlier holds
 * @param startedBy its latest start
 * @param gapFrom the earliest start of a grant between this one and the next that no watch could
 *     have reported; {@link Call#NEVER} if the watches were complete
 */
record Grant(
    long token,
    @Nullable Hold hold,
    @Nullable Watched seen,
    @Nullable Watched revocation,
    @Nullable Watched ending,
    long startsAfter,
    long startedBy,
    long gapFrom) {

  /** Returns the grants of a lease, in token order. */
  static List<Grant> of(String lease, List<Hold> holds, Watches watches, TokenClock clock) {
    Map<Long, Hold> held = new HashMap<>();
    holds.forEach(hold -> held.putIfAbsent(hold.token(), hold));
    Map<Long, Watched> seen = new HashMap<>();
    Map<Long, Watched> revocations = new HashMap<>();
    Map<Long, Watched> endings = new HashMap<>();
    NavigableMap<Long, Long> lastTokenByFirst = new TreeMap<>();
    for (Watches.Segment segment : watches.segmentsOf(lease)) {
      List<Watched> events = segment.eventsOf(lease);
      lastTokenByFirst.merge(events.getFirst().token(), segment.lastToken(), Math::max);
      for (Watched event : events) {
        seen.merge(event.token(), event, Grant::earlier);
        if (event.kind() == Kind.REVOKED) {
          revocations.merge(event.token(), event, Grant::earlier);
        } else if (Watches.isEnding(event)) {
          endings.merge(event.token(), event, Grant::earlier);
        }
      }
    }
    NavigableSet<Long> tokens = new TreeSet<>(held.keySet());
    tokens.addAll(seen.keySet());
    List<Grant> grants = new ArrayList<>();
    long watchedUpTo = 0;
    long heldUntil = Long.MIN_VALUE;
    for (long token : tokens) {
      watchedUpTo =
          Math.max(watchedUpTo, Math.max(token, lastTokenByFirst.getOrDefault(token, 0L)));
      Long next = tokens.higher(token);
      boolean complete = next != null && watchedUpTo >= next - 1;
      Grant grant =
          new Grant(
              token,
              held.get(token),
              seen.get(token),
              revocations.get(token),
              endings.get(token),
              Math.max(clock.earliest(token), heldUntil),
              clock.latest(token),
              complete ? Call.NEVER : clock.earliest(watchedUpTo));
      grants.add(grant);
      if (grant.hold() != null && grant.endedSafely()) {
        heldUntil = Math.max(heldUntil, grant.hold().lastAliveAt());
      }
    }
    return grants;
  }

  private static Watched earlier(Watched one, Watched other) {
    return one.at() <= other.at() ? one : other;
  }

  /** The call that returned the token, or null. */
  @Nullable Call acquire() {
    return hold == null ? null : hold.acquire();
  }

  boolean endedAs(Kind kind) {
    return ending != null && ending.kind() == kind;
  }

  /** Whether a watch shows that the grant was neither reclaimed nor revoked unsafely. */
  boolean endedSafely() {
    return endedAs(Kind.RELEASED) || endedAs(Kind.EXPIRED);
  }

  Evidence evidence(String role) {
    return hold != null
        ? Evidence.grantOf(role, hold)
        : ObservedOrder.evidence(role, requireNonNull(seen));
  }
}
