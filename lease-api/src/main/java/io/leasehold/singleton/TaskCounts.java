package io.leasehold.singleton;

import java.util.concurrent.atomic.AtomicLong;

/** A singleton's totals, which outlive each stop and start. Thread-safe. */
final class TaskCounts {

  final AtomicLong starts = new AtomicLong();
  final AtomicLong failures = new AtomicLong();

  /**
   * Whether the latest tick under the current grant threw, could not be claimed, or was skipped for
   * an earlier run.
   */
  volatile boolean tickFailed;
}
