package io.leasehold.store.member.membership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The value that a log index had a fixed time before its latest sample. Thread-safe. */
final class DelayedIndex {

  private record Sample(long nanos, long index) {}

  private final Duration delay;
  private final Deque<Sample> recent = new ArrayDeque<>();
  private long delayed = -1;

  DelayedIndex(Duration delay) {
    this.delay = delay;
  }

  synchronized void record(long nanos, long index) {
    while (!recent.isEmpty() && nanos - recent.getFirst().nanos() >= delay.toNanos()) {
      delayed = recent.removeFirst().index();
    }
    recent.addLast(new Sample(nanos, index));
  }

  /** Returns -1 until the first sample is old enough. */
  synchronized long get() {
    return delayed;
  }
}
