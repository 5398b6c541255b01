package io.leasehold.bench.compare;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * One worker's counts for one round.
 *
 * @param operations acquires and releases that succeeded within the window
 * @param failures requests that failed, were rejected or never completed, at any time in the round
 * @param error the last failure, or an empty string
 * @param acquires the encoded histogram of acquire latencies in nanoseconds
 * @param grants the grants of a contended lease within the window
 */
record Tally(
    long operations, long failures, String error, ByteBuffer acquires, List<Grant> grants) {

  /** A grant, timed by the monotonic clock that all processes on a Linux machine share. */
  record Grant(long nanos, int caller) {}

  Histogram latencies() {
    return Histogram.decodeFromByteBuffer(acquires.duplicate(), 0);
  }

  /** Counts changes of owner. A lease that returns to its last owner is not a hand-over. */
  static long handOvers(List<Tally> tallies) {
    List<Grant> all =
        tallies.stream()
            .flatMap(tally -> tally.grants.stream())
            .sorted(Comparator.comparingLong(Grant::nanos))
            .toList();
    return IntStream.range(1, all.size())
        .filter(i -> all.get(i).caller != all.get(i - 1).caller)
        .count();
  }
}
