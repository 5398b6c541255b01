package io.leasehold.raft.internal.remote;

import io.leasehold.time.Ticker;

/**
 * Decides when a client is busy enough to move to the leader, which saves a hop per batch. Other
 * clients stay spread over the members. Not thread-safe.
 */
final class LeaderAffinity {

  private static final int BUSY_BATCHES_PER_SECOND = 20;
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long MOVE_NANOS = 2 * SECOND_NANOS;

  /** The leader may be full, or unreachable from here. */
  private static final long RETRY_NANOS = 15 * SECOND_NANOS;

  private final Ticker ticker;
  private long secondStartNanos;
  private long moveStartNanos;
  private int batches;

  LeaderAffinity(Ticker ticker) {
    this.ticker = ticker;
    this.secondStartNanos = ticker.nanos();
    this.moveStartNanos = secondStartNanos - RETRY_NANOS;
  }

  /** Counts a batch, and returns whether it has made the client busy. */
  boolean countBatch() {
    long now = ticker.nanos();
    if (now - secondStartNanos >= SECOND_NANOS) {
      secondStartNanos = now;
      batches = 0;
    }
    return ++batches == BUSY_BATCHES_PER_SECOND;
  }

  /**
   * For a client on a follower: begins a move if one is due, and returns whether one is in
   * progress.
   */
  boolean wantsMove() {
    long now = ticker.nanos();
    boolean busy = batches >= BUSY_BATCHES_PER_SECOND && now - secondStartNanos < SECOND_NANOS;
    if (busy && now - moveStartNanos >= RETRY_NANOS) {
      moveStartNanos = now;
    }
    return now - moveStartNanos < MOVE_NANOS;
  }
}
