package io.leasehold.harness.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Measures <em>fault-free time</em>: time outside faults and the settle time that follows each.
 * Time bounds are checked in fault-free time, so that delays caused by faults do not count.
 * Immutable.
 *
 * <p>Restarts and stalls of a process for over 0.3 s count as faults. Settling takes 6 s.
 */
final class FaultFreeTime {

  /** A period that does not count as fault-free time, such as a fault or a node's startup. */
  record Disturbance(long from, long to) {}

  /** Starts and ends of the disturbances, merged and in order. */
  private final long[] starts;

  private final long[] ends;

  FaultFreeTime(List<Disturbance> disturbances, long settleNanos) {
    List<Disturbance> sorted = new ArrayList<>(disturbances);
    sorted.sort(Comparator.comparingLong(Disturbance::from));
    List<long[]> merged = new ArrayList<>();
    for (Disturbance next : sorted) {
      long end = plus(next.to(), settleNanos);
      long[] last = merged.isEmpty() ? null : merged.getLast();
      if (last != null && next.from() <= last[1]) {
        last[1] = Math.max(last[1], end);
      } else {
        merged.add(new long[] {next.from(), end});
      }
    }
    starts = merged.stream().mapToLong(window -> window[0]).toArray();
    ends = merged.stream().mapToLong(window -> window[1]).toArray();
  }

  /** Returns a copy that also excludes the given periods, without settle time after them. */
  FaultFreeTime without(List<Disturbance> periods) {
    List<Disturbance> all = new ArrayList<>(periods);
    for (int i = 0; i < starts.length; i++) {
      all.add(new Disturbance(starts[i], ends[i]));
    }
    return new FaultFreeTime(all, 0);
  }

  /**
   * The instant at which {@code faultFreeNanos} of fault-free time have passed since {@code from}.
   */
  long after(long from, long faultFreeNanos) {
    if (from == Call.NEVER) {
      return Call.NEVER;
    }
    long now = from;
    long left = faultFreeNanos;
    for (int i = firstEndingAfter(from); i < starts.length; i++) {
      long faultFreeUntil = Math.max(starts[i], now);
      if (faultFreeUntil - now >= left) {
        return plus(now, left);
      }
      left -= faultFreeUntil - now;
      now = ends[i];
      if (now == Call.NEVER) {
        return Call.NEVER;
      }
    }
    return plus(now, left);
  }

  /** Whether no disturbance overlaps the interval. */
  boolean between(long from, long to) {
    int i = firstEndingAfter(from);
    return i == starts.length || starts[i] > to;
  }

  /** The amount of fault-free time in an interval. */
  long nanosBetween(long from, long to) {
    long free = to - from;
    for (int i = firstEndingAfter(from); i < starts.length && starts[i] < to; i++) {
      free -= Math.min(ends[i], to) - Math.max(starts[i], from);
    }
    return Math.max(0, free);
  }

  private int firstEndingAfter(long instant) {
    int i = Arrays.binarySearch(ends, instant);
    return i < 0 ? -i - 1 : i + 1;
  }

  private static long plus(long instant, long nanos) {
    return instant > Call.NEVER - nanos ? Call.NEVER : instant + nanos;
  }
}
