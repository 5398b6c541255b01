package io.leasehold.store.member.patches.replication;

import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Finds where a follower's log diverges from the leader's, as that of a deposed leader does.
 * Thread-safe.
 *
 * <p>Ratis steps back by one entry for each rejected append, and keeps pipelining. The rejection of
 * a pipelined append names the end of the follower's log, which restarts the search, so a follower
 * that is far behind may never catch up. During this search, only one append is in flight, and the
 * steps are larger. A step too far only resends entries that the follower has.
 */
final class ConflictSearch {

  /** The additional entries by which each conflict after the first steps back. */
  static final int STEP = 64;

  /** After this time without a rejection, the append or its response may have been lost. */
  static final Duration RESPONSE_WAIT = Duration.ofSeconds(1);

  private final Ticker ticker;

  /** The follower's match index at its latest conflict. */
  private volatile long matchAtConflict = Long.MIN_VALUE;

  private volatile long chosenIndex;
  private volatile long chosenNanos;

  ConflictSearch(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Whether the follower has reported a conflict, and has acknowledged no entry since. */
  boolean isActive(long matchIndex) {
    return matchIndex == matchAtConflict;
  }

  /**
   * Whether the chosen append has been sent, and its response has not taken effect. Ratis' pending
   * requests do not show that, because it removes a request before it handles the response.
   */
  boolean awaitsResponse(long nextIndex) {
    return nextIndex > chosenIndex && ticker.nanos() - chosenNanos < RESPONSE_WAIT.toNanos();
  }

  /**
   * Returns the first entry of the append that follows a rejected one.
   *
   * @param rejectedFirst the first entry of the rejected append; negative if unknown
   * @param proposed Ratis' choice
   * @param logStart the first entry in the leader's log
   */
  long nextIndex(long rejectedFirst, long proposed, long matchIndex, long logStart) {
    long next = choose(rejectedFirst, proposed, matchIndex, logStart);
    chosenNanos = ticker.nanos();
    chosenIndex = next;
    return next;
  }

  private long choose(long rejectedFirst, long proposed, long matchIndex, long logStart) {
    if (proposed != rejectedFirst - 1) {
      return proposed; // The follower has named the end of its log, or its commit index.
    }
    if (!isActive(matchIndex)) {
      matchAtConflict = matchIndex;
      return proposed; // After an election, a follower often lacks just one entry.
    }
    // A step before the log's start would cause a needless snapshot transfer.
    long lowest = Math.max(matchIndex, logStart) + 1;
    return Math.min(proposed, Math.max(lowest, proposed - STEP));
  }
}
