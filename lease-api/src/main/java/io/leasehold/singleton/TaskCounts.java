package io.leasehold.singleton;

import java.util.concurrent.atomic.AtomicLong;

/** A singleton's totals, which outlive each stop and start. Thread-safe. */
final class TaskCounts {

  final AtomicLong starts = new AtomicLong();
  final AtomicLong failures = new AtomicLong();
  final AtomicLong finishedRuns = new AtomicLong();
  final AtomicLong runNanos = new AtomicLong();
}
