package io.leasehold.store.member.connections;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.time.Ticker;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits incoming connections. Established ones are never evicted. Among the rest, the oldest from
 * the host with the most goes first, so a flood evicts itself and members can finish their
 * handshakes. Silent connections have a much lower limit. Thread-safe.
 *
 * @param <C> a connection
 */
final class ConnectionLimits<C> {

  private final Bounds bounds;
  private final Ticker ticker;
  private final Object lock = new Object();

  /** Connections that have not completed the handshake, oldest first. */
  @GuardedBy("lock")
  private final Map<C, Opening> unknown = new LinkedHashMap<>();

  @GuardedBy("lock")
  private final Map<Object, Integer> unknownByHost = new HashMap<>();

  @GuardedBy("lock")
  private int known;

  private record Opening(Object host, long atNanos, boolean isSilent) implements Quota {

    @Override
    public long size() {
      return 1;
    }
  }

  /**
   * The limits.
   *
   * @param silent connections that have sent nothing within the grace period
   * @param moment the grace period
   * @param unknown connections that have not completed the handshake
   * @param all all connections
   */
  record Bounds(int silent, Duration moment, int unknown, int all) {}

  ConnectionLimits(Bounds bounds, Ticker ticker) {
    this.bounds = bounds;
    this.ticker = ticker;
  }

  /** Registers a connection and returns those evicted, which may include it. */
  List<C> opened(C connection, @Nullable SocketAddress from) {
    long now = ticker.nanos();
    synchronized (lock) {
      if (known >= bounds.all) {
        return List.of(connection);
      }
      List<C> gone = new ArrayList<>();
      Predicate<Opening> pastGracePeriod =
          each -> each.isSilent && now - each.atNanos >= bounds.moment.toNanos();
      while (count(pastGracePeriod) >= bounds.silent) {
        gone.add(evictAmong(pastGracePeriod));
      }
      while (unknown.size() >= bounds.unknown || unknown.size() + known >= bounds.all) {
        gone.add(forgetOldestOfBusiestHost());
      }
      unknown.put(connection, new Opening(Quota.host(from), now, true));
      unknownByHost.merge(Quota.host(from), 1, Integer::sum);
      return List.copyOf(gone);
    }
  }

  @GuardedBy("lock")
  private long count(Predicate<Opening> which) {
    return unknown.size() < bounds.silent ? 0 : unknown.values().stream().filter(which).count();
  }

  @GuardedBy("lock")
  private C evictAmong(Predicate<Opening> which) {
    Map<C, Opening> those = new LinkedHashMap<>(unknown);
    those.values().removeIf(which.negate());
    C oldest = Quota.firstOfMost(those);
    forget(oldest);
    return oldest;
  }

  /** Uses running counts, because a full client port has thousands of connections. */
  @GuardedBy("lock")
  private C forgetOldestOfBusiestHost() {
    int most = Collections.max(unknownByHost.values());
    for (Map.Entry<C, Opening> each : unknown.entrySet()) {
      if (unknownByHost.getOrDefault(each.getValue().host, 0) == most) {
        C oldest = each.getKey();
        forget(oldest);
        return oldest;
      }
    }
    throw new IllegalStateException("the counts do not match the connections");
  }

  @GuardedBy("lock")
  private boolean forget(C connection) {
    Opening opening = unknown.remove(connection);
    if (opening != null) {
      unknownByHost.computeIfPresent(opening.host, (_, count) -> count == 1 ? null : count - 1);
    }
    return opening != null;
  }

  /** Records the start of a handshake. */
  void handshakeStarted(C connection) {
    synchronized (lock) {
      unknown.computeIfPresent(
          connection, (_, opening) -> new Opening(opening.host, opening.atNanos, false));
    }
  }

  /** Records a completed handshake; false if the connection was already evicted. */
  boolean shown(C connection) {
    synchronized (lock) {
      if (!forget(connection)) {
        return false;
      }
      known++;
      return true;
    }
  }

  /**
   * Unregisters a connection.
   *
   * @param wasShown whether it had completed the handshake
   */
  void closed(C connection, boolean wasShown) {
    synchronized (lock) {
      if (wasShown) {
        known--;
      } else {
        forget(connection);
      }
    }
  }
}
