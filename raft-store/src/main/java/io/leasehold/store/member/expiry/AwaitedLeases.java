package io.leasehold.store.member.expiry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.store.core.Change;
import io.leasehold.store.core.Claim;
import io.leasehold.store.core.Command;
import io.leasehold.store.core.Expiry;
import io.leasehold.store.core.ExpiryView;
import io.leasehold.store.core.HeldLease;
import io.leasehold.store.core.Session;
import io.leasehold.store.core.SessionId;
import io.leasehold.store.core.StoreState;
import io.leasehold.store.logging.QueuedLogger;
import io.leasehold.store.member.storage.table.TableException;
import io.leasehold.store.protocol.LeaseReading;
import io.leasehold.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An index of the leases that have waiters, so that the leader can end them first. It affects only
 * the order of proposals and is not replicated. Every member keeps one, because a node that closes
 * a large session may be the leader itself. Thread-safe.
 */
public final class AwaitedLeases {

  /** Bounds the heap. Leases beyond a limit are ended in the table's order. */
  static final int LEASES_MAX = 100_000;

  /**
   * Keeps one session from filling the index, for example if another node waits for all its leases.
   */
  static final int LEASES_PER_SESSION_MAX = LEASES_MAX / 5;

  static final int PAGE_SIZE = 1_000;

  /** Lets the timer's other tasks run between two pages. */
  private static final Duration PAGE_PAUSE = Duration.ofMillis(2);

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final QueuedLogger LOG = QueuedLogger.of(AwaitedLeases.class);

  private final Timer timer;
  private final Object lock = new Object();

  /** The holder's session, TTL and acquire id, by lease name. */
  @GuardedBy("lock")
  private final Map<String, Claim> byName = new HashMap<>();

  @GuardedBy("lock")
  private final Map<SessionId, TreeSet<Claim>> bySession = new TreeMap<>();

  /** The leases that changed while a page was being read, for which the page may be outdated. */
  @GuardedBy("lock")
  private @Nullable Set<String> changedDuringRead;

  /** Incremented to abandon the scan of a replaced table. */
  @GuardedBy("lock")
  private long scan;

  /**
   * @param timer reads the pages, one at a time
   */
  AwaitedLeases(Timer timer) {
    this.timer = timer;
  }

  /** Reads the table's leases in the order of their names. */
  public interface Pages {

    /** Throws {@link TableException} if the table is unavailable. */
    List<LeaseReading> after(String name, int limit);
  }

  /** Rebuilds the index in the background, after a table has been opened or replaced. */
  void rebuild(Pages pages) {
    long current;
    synchronized (lock) {
      byName.clear();
      bySession.clear();
      current = ++scan;
    }
    scheduleRead(Duration.ZERO, pages, "", current);
  }

  private void scheduleRead(Duration delay, Pages pages, String after, long ofScan) {
    Timer.Cancellable _ = timer.schedule(delay, () -> read(pages, after, ofScan));
  }

  private void read(Pages pages, String after, long ofScan) {
    Set<String> changed = new HashSet<>();
    synchronized (lock) {
      if (scan != ofScan) {
        return;
      }
      changedDuringRead = changed;
    }
    try {
      List<LeaseReading> page = pages.after(after, PAGE_SIZE);
      synchronized (lock) {
        for (LeaseReading row : page) {
          if (scan == ofScan && row.waiters() > 0 && !changed.contains(row.lease().name())) {
            put(row.lease());
          }
        }
      }
      if (page.size() == PAGE_SIZE) {
        scheduleRead(PAGE_PAUSE, pages, page.get(PAGE_SIZE - 1).lease().name(), ofScan);
      }
    } catch (TableException e) {
      LOG.debug("Postponing the scan for waiters: the table is unavailable", e);
      scheduleRead(RETRY, pages, after, ofScan);
    } finally {
      synchronized (lock) {
        changedDuringRead = null;
      }
    }
  }

  /** An entry has been written to the table. Called on the apply thread. */
  void applied(List<Change> changes) {
    synchronized (lock) {
      for (Change change : changes) {
        if (change instanceof Change.PutLease put) {
          changed(put.lease().name());
          if (!put.lease().queue().isEmpty()) {
            put(put.lease());
          }
        } else if (change instanceof Change.RemoveLease remove) {
          changed(remove.name());
        }
      }
    }
  }

  @GuardedBy("lock")
  private void changed(String name) {
    if (changedDuringRead != null) {
      changedDuringRead.add(name);
    }
    remove(name);
  }

  @GuardedBy("lock")
  private void remove(String name) {
    Claim claim = byName.remove(name);
    if (claim != null) {
      bySession.computeIfPresent(
          claim.session(),
          (_, claims) -> {
            claims.remove(claim);
            return claims.isEmpty() ? null : claims;
          });
    }
  }

  @GuardedBy("lock")
  private void put(HeldLease lease) {
    remove(lease.name());
    if (byName.size() >= LEASES_MAX) {
      return;
    }
    SessionId session = lease.holder().session();
    TreeSet<Claim> claims = bySession.computeIfAbsent(session, _ -> new TreeSet<>());
    if (claims.size() < LEASES_PER_SESSION_MAX) {
      Claim claim = new Claim(session, lease.ttlNanos(), lease.name(), lease.acquisitionId());
      claims.add(claim);
      byName.put(lease.name(), claim);
    }
  }

  /**
   * Returns the expiries that are due among these leases, as {@link Expiry#due} does for all.
   *
   * @param dueSession returns a session if it may have an expiry
   */
  List<Command> due(
      StoreState state,
      Function<SessionId, Optional<Session>> dueSession,
      long leaseTimeNanos,
      int limit) {
    synchronized (lock) {
      List<Session> sessions = new ArrayList<>();
      for (SessionId id : bySession.keySet()) {
        dueSession.apply(id).ifPresent(sessions::add);
      }
      return Expiry.due(new View(state, sessions, bySession), leaseTimeNanos, limit);
    }
  }

  private record View(
      StoreState state, List<Session> sessions, Map<SessionId, TreeSet<Claim>> claims)
      implements ExpiryView {

    @Override
    public List<Claim> claimsUpTo(SessionId session, long ttlNanos, int limit) {
      return claims.getOrDefault(session, new TreeSet<>()).stream()
          .takeWhile(claim -> claim.ttlNanos() <= ttlNanos)
          .limit(limit)
          .toList();
    }

    @Override
    public List<Revoked> revoked() {
      return List.of();
    }
  }
}
