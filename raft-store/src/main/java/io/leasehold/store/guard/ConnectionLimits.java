package io.leasehold.store.guard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.time.Ticker;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How many connections there may be, and who has to go for more. Who has shown who it is stays. Of
 * the others those go that have waited longest, from the address with most of them first: who opens
 * many pushes itself out, and a member finds the moment that it takes to show who it is. Who says
 * nothing at all goes long before who is about to show it. Safe for many threads.
 *
 * @param <C> a connection
 */
final class ConnectionLimits<C> {

  private final Bounds bounds;
  private final Ticker ticker;
  private final Object lock = new Object();

  /** The oldest first. */
  @GuardedBy("lock")
  private final Map<C, Opening> unknown = new LinkedHashMap<>();

  @GuardedBy("lock")
  private int known;

  private record Opening(Object host, long atNanos, boolean isSilent) implements Quota {

    @Override
    public long size() {
      return 1;
    }
  }

  /**
   * How many there may be.
   *
   * @param silent that have said nothing, and have had their moment for it
   * @param moment how long that is
   * @param unknown that have not shown who they are, whatever they have said
   * @param all of all kinds
   */
  record Bounds(int silent, Duration moment, int unknown, int all) {}

  ConnectionLimits(Bounds bounds, Ticker ticker) {
    this.bounds = bounds;
    this.ticker = ticker;
  }

  /**
   * One more has been opened.
   *
   * @return which ones have to go for it, and are forgotten; may be this one
   */
  List<C> opened(C connection, @Nullable SocketAddress from) {
    long now = ticker.nanos();
    synchronized (lock) {
      if (known >= bounds.all) {
        return List.of(connection);
      }
      List<C> gone = new ArrayList<>();
      Predicate<Opening> hadItsMoment =
          each -> each.isSilent && now - each.atNanos >= bounds.moment.toNanos();
      while (count(hadItsMoment) >= bounds.silent) {
        gone.add(forgetOldestOfMost(hadItsMoment));
      }
      while (unknown.size() >= bounds.unknown || unknown.size() + known >= bounds.all) {
        gone.add(forgetOldestOfMost(each -> true));
      }
      unknown.put(connection, new Opening(Quota.host(from), now, true));
      return gone;
    }
  }

  @GuardedBy("lock")
  private long count(Predicate<Opening> which) {
    return unknown.size() < bounds.silent ? 0 : unknown.values().stream().filter(which).count();
  }

  @GuardedBy("lock")
  private C forgetOldestOfMost(Predicate<Opening> which) {
    Map<C, Opening> those = new LinkedHashMap<>(unknown);
    those.values().removeIf(which.negate());
    C oldest = Quota.firstOfMost(those);
    unknown.remove(oldest);
    return oldest;
  }

  /** It has begun to speak, and may be about to show who it is. */
  void spoke(C connection) {
    synchronized (lock) {
      unknown.computeIfPresent(
          connection, (key, opening) -> new Opening(opening.host, opening.atNanos, false));
    }
  }

  /**
   * It has shown who it is.
   *
   * @return whether it may stay; not if it has had to go meanwhile
   */
  boolean shown(C connection) {
    synchronized (lock) {
      if (unknown.remove(connection) == null) {
        return false;
      }
      known++;
      return true;
    }
  }

  /**
   * It has been closed.
   *
   * @param wasShown whether it had shown who it is
   */
  void closed(C connection, boolean wasShown) {
    synchronized (lock) {
      if (wasShown) {
        known--;
      } else {
        unknown.remove(connection);
      }
    }
  }
}
