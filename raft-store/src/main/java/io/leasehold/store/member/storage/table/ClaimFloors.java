package io.leasehold.store.member.storage.table;

import io.leasehold.store.core.Claim;
import io.leasehold.store.core.SessionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the first remaining claim of each session that is being emptied, so that scans start
 * there.
 *
 * <p>RocksDB keeps a tombstone for each deleted key until compaction, and a seek steps over them
 * one by one. Claims expire in key order, so each expiry batch would otherwise step over all
 * earlier ones, and the entry that removes the session over all of them.
 *
 * <p>This is a cache: a session has no claim below its floor, so scan results do not depend on it.
 * Not thread-safe.
 */
final class ClaimFloors {

  /**
   * A session's floor, the key at which its scans start, is raised after this many of its claims
   * are removed in writes that add none.
   */
  static final int REMOVALS_PER_STEP = 2_048;

  private final Map<SessionId, byte[]> floors = new HashMap<>();
  private final Map<SessionId, Integer> removals = new HashMap<>();

  /** The sessions that gain a claim in the current write. */
  private final Set<SessionId> growing = new HashSet<>();

  private final List<SessionId> due = new ArrayList<>();

  void added(SessionId session) {
    if (growing.add(session)) {
      forget(session);
    }
  }

  void removed(SessionId session) {
    if (!growing.contains(session)
        && removals.merge(session, 1, Integer::sum) == REMOVALS_PER_STEP) {
      due.add(session);
    }
  }

  void forget(SessionId session) {
    floors.remove(session);
    removals.remove(session);
    due.remove(session);
  }

  /**
   * Raises the floors that are due after a write, which must already be visible in {@code rows}.
   */
  void written(Rows rows) {
    growing.clear();
    for (SessionId session : due) {
      List<Claim> first = rows.claims(session, of(session), Long.MAX_VALUE, 1);
      Claim floor = first.isEmpty() ? new Claim(session, Long.MAX_VALUE, "", 0) : first.getFirst();
      floors.put(session, KeyLayout.claim(floor));
      removals.remove(session);
    }
    due.clear();
  }

  /** Returns the key at which a scan of the session's claims starts. */
  byte[] of(SessionId session) {
    return floors.getOrDefault(session, KeyLayout.claims(session));
  }

  /** Returns the current floors, for a snapshot of the table that is taken at the same time. */
  ClaimFloors copy() {
    ClaimFloors copy = new ClaimFloors();
    copy.floors.putAll(floors);
    return copy;
  }
}
