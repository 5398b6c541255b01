package io.leasehold.singleton;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A singleton's totals, which outlive each stop and start. Thread-safe. */
final class TaskCounts {

  final AtomicLong starts = new AtomicLong();
  final AtomicLong failures = new AtomicLong();
  final AtomicLong finishedRuns = new AtomicLong();
  final AtomicLong runNanos = new AtomicLong();
  volatile @Nullable Instant lastSuccess;
  volatile @Nullable TickRun running;

  /**
   * Whether the latest tick under the current grant failed, could not be claimed, or was skipped
   * for an earlier run.
   */
  volatile boolean tickFailed;
}
