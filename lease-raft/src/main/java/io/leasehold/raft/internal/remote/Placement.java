package io.leasehold.raft.internal.remote;

import io.leasehold.time.Ticker;
import java.util.random.RandomGenerator;

/**
 * Decides when a client leaves a healthy member. A busy client moves to the leader, which saves a
 * hop per batch. After a failover, any other client returns to the member that it used before, so
 * that clients spread out again after a restart. A client at an address that was only reported
 * returns to its member's name in the same way. Not thread-safe.
 */
final class Placement {

  private static final int BUSY_BATCHES_PER_SECOND = 20;
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long MOVE_NANOS = 2 * SECOND_NANOS;

  /**
   * The pause between attempts to move to the leader, which may be at its connection limit or
   * unreachable from this client.
   */
  private static final long LEADER_RETRY_NANOS = 15 * SECOND_NANOS;

  /**
   * A client waits one to four times this long before it returns to its original member. The wait
   * doubles after each failed attempt.
   */
  private static final long RETURN_NANOS = 10 * SECOND_NANOS;

  private static final int RETURN_DOUBLINGS_MAX = 4;

  private final Ticker ticker;
  private final RandomGenerator random;
  private String home = "";
  private String target = "";
  private long secondStartNanos;
  private long moveStartNanos;
  private long returnNanos;
  private int batches;
  private int returns;

  Placement(Ticker ticker, RandomGenerator random) {
    this.ticker = ticker;
    this.random = random;
    this.secondStartNanos = ticker.nanos();
    this.moveStartNanos = secondStartNanos - LEADER_RETRY_NANOS;
  }

  /** Returns the member to move to; empty unless a move is in progress. */
  String target() {
    return ticker.nanos() - moveStartNanos < MOVE_NANOS ? target : "";
  }

  boolean isReturning() {
    return target.equals(home);
  }

  void connected(String member) {
    if (home.isEmpty() || member.equals(target()) || member.equals(home)) {
      home = member;
      returns = 0;
    }
    target = "";
    postponeReturn();
  }

  /**
   * Counts a batch, and returns whether a move begins.
   *
   * @param hinted whether no name leads to the stream's address
   */
  boolean committed(MemberStream stream, boolean mayFollowLeader, boolean hinted) {
    long now = ticker.nanos();
    if (now - secondStartNanos >= SECOND_NANOS) {
      secondStartNanos = now;
      batches = 0;
    }
    if (++batches == BUSY_BATCHES_PER_SECOND && mayFollowLeader) {
      if (!hinted) {
        postponeReturn();
      }
      return !stream.isLeader()
          && now - moveStartNanos >= LEADER_RETRY_NANOS
          && begin(stream.topology().getLeader());
    }
    if (now - returnNanos >= 0 && (hinted || !stream.member().equals(home))) {
      returns++;
      postponeReturn();
      return begin(home);
    }
    return false;
  }

  private boolean begin(String member) {
    target = member;
    moveStartNanos = ticker.nanos();
    return true;
  }

  private void postponeReturn() {
    long least = RETURN_NANOS << Math.min(returns, RETURN_DOUBLINGS_MAX);
    returnNanos = ticker.nanos() + random.nextLong(least, 4 * least);
  }
}
