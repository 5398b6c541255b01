package io.leasehold.store.member.files;

import java.time.Duration;
import java.util.Arrays;

/** The latest five samples of a duration. Missing samples count as zero. Not thread-safe. */
public final class RecentDurations {

  private static final int SIZE = 5;

  private final long[] nanos = new long[SIZE];
  private long count;

  public void add(long sampleNanos) {
    nanos[(int) (count++ % SIZE)] = sampleNanos;
  }

  /** Returns the number of samples ever added. */
  long count() {
    return count;
  }

  public Duration median() {
    return ranked(SIZE / 2);
  }

  Duration max() {
    return ranked(SIZE - 1);
  }

  private Duration ranked(int rank) {
    long[] sorted = nanos.clone();
    Arrays.sort(sorted);
    return Duration.ofNanos(sorted[rank]);
  }
}
