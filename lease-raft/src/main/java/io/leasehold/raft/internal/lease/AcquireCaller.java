package io.leasehold.raft.internal.lease;

import io.leasehold.raft.internal.runtime.Completion;

/**
 * One acquire call that takes part in an {@link AcquireOperation}.
 *
 * @param waits whether the caller is willing to queue
 * @param waitUntilNanos the end of its wait
 */
record AcquireCaller(Completion<Boolean> future, boolean waits, long waitUntilNanos) {

  /** Whether the caller has cancelled. */
  boolean isGone() {
    return future.isDone();
  }

  AcquireCaller withoutWaiting() {
    return new AcquireCaller(future, false, waitUntilNanos);
  }

  boolean isOverAt(long nowNanos) {
    return nowNanos - waitUntilNanos >= 0;
  }
}
