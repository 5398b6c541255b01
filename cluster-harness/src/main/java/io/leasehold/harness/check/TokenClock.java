package io.leasehold.harness.check;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Bounds the time of a grant by its token. Tokens increase across all leases, so a grant follows
 * every request that got a smaller token, and precedes every report of a greater one. Immutable.
 */
final class TokenClock {

  private final NavigableMap<Long, Long> requested = new TreeMap<>();
  private final NavigableMap<Long, Long> reported = new TreeMap<>();

  TokenClock(List<Hold> holds, Watches watches) {
    for (Hold hold : holds) {
      if (hold.acquire() != null) {
        requested.merge(hold.token(), hold.acquire().invokedAt(), Math::min);
      }
      reported.merge(hold.token(), hold.provenAt(), Math::min);
    }
    watches.events().forEach(event -> reported.merge(event.token(), event.at(), Math::min));
    long latest = Long.MIN_VALUE;
    for (Map.Entry<Long, Long> entry : requested.entrySet()) {
      latest = Math.max(latest, entry.getValue());
      entry.setValue(latest);
    }
    long earliest = Call.NEVER;
    for (Map.Entry<Long, Long> entry : reported.descendingMap().entrySet()) {
      earliest = Math.min(earliest, entry.getValue());
      entry.setValue(earliest);
    }
  }

  /** The earliest time at which the token can have been granted, or {@link Long#MIN_VALUE}. */
  long earliest(long token) {
    Map.Entry<Long, Long> entry = requested.floorEntry(token);
    return entry == null ? Long.MIN_VALUE : entry.getValue();
  }

  /** The time by which the token had been granted, or {@link Call#NEVER}. */
  long latest(long token) {
    Map.Entry<Long, Long> entry = reported.ceilingEntry(token);
    return entry == null ? Call.NEVER : entry.getValue();
  }
}
