package io.leasehold.store.member.expiry;

import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the earliest possible expiry of each session from applied changes. Not thread-safe.
 *
 * <p>The index stores nothing per lease, so its times can be early, as when the shortest claim has
 * ended, but never late. When a session is {@link #dueBy due}, the caller reads its claims and
 * corrects the index with {@link #observe}. A renewing node with a million leases costs one lookup
 * per TTL.
 */
final class ExpiryIndex {

  /** Bounds the lookups of one scan when many sessions fail together. */
  private static final int SUSPECTS_MAX = 512;

  private static final long NO_CLAIM = Long.MAX_VALUE;

  private final Map<SessionId, Row> rows = new HashMap<>();
  private final TreeSet<Row> queue = new TreeSet<>();
  private final Map<Claim, Long> revoked = new HashMap<>();
  private final TreeMap<Long, List<Claim>> revokedByExpiry = new TreeMap<>();

  /** One session. Its queue position may be earlier than its current due time. */
  private static final class Row implements Comparable<Row> {
    final SessionId id;
    @Nullable Session session;
    long renewedNanos;
    long sessionTtlNanos;

    /** A lower bound on the claims' TTLs. */
    long ttlNanosMin = NO_CLAIM;

    /** Incremented for each new claim. */
    long version;

    long queuedNanos;
    boolean queued;

    Row(SessionId id) {
      this.id = id;
    }

    long dueNanos() {
      return renewedNanos + (ttlNanosMin == NO_CLAIM ? sessionTtlNanos : ttlNanosMin);
    }

    @Override
    public int compareTo(Row other) {
      int order = Long.compare(queuedNanos, other.queuedNanos);
      return order != 0 ? order : id.compareTo(other.id);
    }
  }

  void clear() {
    rows.clear();
    queue.clear();
    revoked.clear();
    revokedByExpiry.clear();
  }

  void apply(List<Change> changes) {
    for (Change change : changes) {
      switch (change) {
        case Change.PutSession put -> put(put.session());
        case Change.PutClaim put -> put(put.claim());
        case Change.RemoveSession remove -> remove(remove.id());
        case Change.PutRevoked put -> putRevoked(put.claim(), put.expiryNanos());
        case Change.RemoveRevoked remove -> removeRevoked(remove.claim());
        case Change.PutState _,
            Change.PutLease _,
            Change.RemoveLease _,
            Change.PutNews _,
            Change.PutLastReply _,
            Change.RemoveClaim _,
            Change.PutCheckpoint _,
            Change.RemoveCheckpoint _ -> {}
      }
    }
  }

  void put(Session session) {
    Row row = rows.computeIfAbsent(session.id(), Row::new);
    row.session = session;
    row.renewedNanos = session.renewedNanos();
    row.sessionTtlNanos = session.ttlNanos();
    enqueueEarlier(row);
  }

  void put(Claim claim) {
    Row row = rows.computeIfAbsent(claim.session(), Row::new);
    row.ttlNanosMin = Math.min(row.ttlNanosMin, claim.ttlNanos());
    row.version++;
    enqueueEarlier(row);
  }

  void putRevoked(Claim claim, long expiryNanos) {
    removeRevoked(claim);
    revoked.put(claim, expiryNanos);
    revokedByExpiry.computeIfAbsent(expiryNanos, _ -> new ArrayList<>(1)).add(claim);
  }

  private void removeRevoked(Claim claim) {
    Long expiryNanos = revoked.remove(claim);
    if (expiryNanos != null) {
      revokedByExpiry.computeIfPresent(
          expiryNanos,
          (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
          });
    }
  }

  private void remove(SessionId id) {
    Row row = rows.remove(id);
    if (row != null && row.queued) {
      queue.remove(row);
    }
  }

  /**
   * Requeues a session if it is now due earlier. {@link #settle} handles later due times lazily.
   */
  private void enqueueEarlier(Row row) {
    if (!row.queued || row.dueNanos() < row.queuedNanos) {
      requeue(row);
    }
  }

  private void requeue(Row row) {
    if (row.queued) {
      queue.remove(row);
    }
    row.queuedNanos = row.dueNanos();
    row.queued = true;
    queue.add(row);
  }

  /** Returns the earliest lease time at which anything can expire, if any. */
  OptionalLong nextDueNanos() {
    settle();
    long next = Long.MAX_VALUE;
    if (!queue.isEmpty()) {
      next = queue.first().queuedNanos;
    }
    if (!revokedByExpiry.isEmpty()) {
      next = Math.min(next, revokedByExpiry.firstKey());
    }
    return next == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(next);
  }

  /**
   * Whether a session that may have claims has not renewed under this leader, or not for half its
   * session TTL. A running node renews at least three times per session TTL.
   */
  boolean hasSilentHolder(long termStartNanos, long leaseTimeNanos) {
    return rows.values().stream()
        .filter(row -> row.ttlNanosMin != NO_CLAIM)
        .anyMatch(row ->
            row.renewedNanos <= termStartNanos
                || leaseTimeNanos - row.renewedNanos > row.sessionTtlNanos / 2);
  }

  /** Requeues renewed sessions until the head is up to date. */
  private void settle() {
    while (!queue.isEmpty() && queue.first().queuedNanos < queue.first().dueNanos()) {
      requeue(queue.first());
    }
  }

  /**
   * A session that may have expired claims.
   *
   * @param version the row's version when it was selected
   */
  record Suspect(SessionId session, long version) {}

  /** Returns the first sessions that may have an expiry by this lease time, up to a limit. */
  List<Suspect> dueBy(long leaseTimeNanos) {
    List<Row> due = new ArrayList<>();
    while (due.size() < SUSPECTS_MAX) {
      settle();
      if (queue.isEmpty() || queue.first().queuedNanos > leaseTimeNanos) {
        break;
      }
      Row row = queue.first();
      queue.remove(row);
      row.queued = false;
      due.add(row);
    }
    List<Suspect> suspects = new ArrayList<>(due.size());
    for (Row row : due) {
      suspects.add(new Suspect(row.id, row.version));
      requeue(row);
    }
    return suspects;
  }

  /** Returns a session if it may have an expiry by this lease time. */
  Optional<Session> sessionDueBy(SessionId id, long leaseTimeNanos) {
    Row row = rows.get(id);
    return row != null && row.dueNanos() <= leaseTimeNanos
        ? Optional.ofNullable(row.session)
        : Optional.empty();
  }

  /** Restricts a view to the suspects' sessions, so that a scan skips all others. */
  ExpiryView restrict(ExpiryView view, List<Suspect> suspects) {
    List<Session> sessions = new ArrayList<>(suspects.size());
    for (Suspect suspect : suspects) {
      Row row = rows.get(suspect.session());
      if (row != null && row.session != null) {
        sessions.add(row.session);
      }
    }
    sessions.sort(Comparator.comparing(Session::id));
    return new Restricted(view, sessions);
  }

  private record Restricted(ExpiryView view, List<Session> sessions) implements ExpiryView {

    @Override
    public StoreState state() {
      return view.state();
    }

    @Override
    public List<Claim> claimsUpTo(SessionId session, long ttlNanos, int limit) {
      return view.claimsUpTo(session, ttlNanos, limit);
    }

    @Override
    public List<Revoked> revoked() {
      return view.revoked();
    }
  }

  /**
   * Corrects a session's due time from the table, unless the session has gained a claim in the
   * meantime.
   *
   * @param ttlNanosMin its smallest TTL; empty without claims
   */
  void observe(Suspect suspect, OptionalLong ttlNanosMin) {
    Row row = rows.get(suspect.session());
    if (row != null && row.version == suspect.version()) {
      row.ttlNanosMin = ttlNanosMin.orElse(NO_CLAIM);
      requeue(row);
    }
  }
}
