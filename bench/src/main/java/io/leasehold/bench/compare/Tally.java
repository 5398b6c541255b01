package io.leasehold.bench.compare;

import java.nio.ByteBuffer;
import org.HdrHistogram.Histogram;

/**
 * One worker's counts for one round.
 *
 * @param operations acquires and releases that succeeded within the window
 * @param failures requests that failed, were rejected or never completed, at any time in the round
 * @param error the last failure, or an empty string
 * @param acquires the encoded histogram of acquire latencies in nanoseconds
 */
record Tally(long operations, long failures, String error, ByteBuffer acquires) {

  Histogram latencies() {
    return Histogram.decodeFromByteBuffer(acquires.duplicate(), 0);
  }
}
