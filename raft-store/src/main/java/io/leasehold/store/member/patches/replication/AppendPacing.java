package io.leasehold.store.member.patches.replication;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Batches the appends to followers that the quorum does not need, which saves them most messages
 * and disk syncs under load. Thread-safe.
 *
 * <p>A follower whose last acknowledgement arrived after a majority had the entry receives one
 * append per {@link #INTERVAL}. If another member slows down or fails, the next such
 * acknowledgement is needed and pacing ends. This only delays messages, so it cannot affect safety.
 */
final class AppendPacing {

  /**
   * The time between appends to a paced follower, and so the longest delay that pacing can add to a
   * commit.
   */
  static final Duration INTERVAL = Duration.ofMillis(10);

  /** How long pacing stays off after {@link #followerAwaited}. */
  static final Duration SUSPENSION = Duration.ofMillis(100);

  /**
   * A paced follower gets an awaited entry only with its commit, and must then sync it. With faster
   * syncs than this, that delay costs less than the messages and syncs that pacing saves.
   */
  static final Duration SLOW_SYNC = Duration.ofMillis(1);

  private final Ticker ticker;
  private final List<Follower> followers = new ArrayList<>();
  private long suspendedUntilNanos;

  AppendPacing(Ticker ticker) {
    this.ticker = ticker;
    this.suspendedUntilNanos = ticker.nanos();
  }

  synchronized Follower add() {
    Follower follower = new Follower();
    followers.add(follower);
    return follower;
  }

  synchronized void remove(Follower follower) {
    followers.remove(follower);
  }

  /**
   * Notes that a read or a hand-over waits for a follower. All followers then get their entries
   * immediately for a while, unless syncs are fast and pacing can still save some.
   *
   * @param anyFollower whether the wait may be at any of them, as for a read
   */
  synchronized void followerAwaited(boolean anyFollower, Duration syncTime) {
    if (anyFollower || syncTime.compareTo(SLOW_SYNC) >= 0) {
      suspendedUntilNanos = ticker.nanos() + SUSPENSION.toNanos();
      followers.forEach(follower -> follower.paced = false);
    }
  }

  /** The pace of one follower. */
  final class Follower {

    private volatile long acknowledged = -1;
    private volatile boolean paced;
    private volatile long sentNanos = ticker.nanos();
    private boolean votes;

    long acknowledged() {
      return acknowledged;
    }

    /**
     * Records an acknowledgement.
     *
     * @param needed how many followers must have this index to commit it
     * @return whether pacing starts, so that the appender must read {@link #delayNanos} again
     */
    boolean acknowledge(long index, boolean voter, int needed) {
      synchronized (AppendPacing.this) {
        if (index <= acknowledged) {
          return false;
        }
        int earlier = 0;
        for (Follower other : followers) {
          earlier += other.votes && other.acknowledged >= index ? 1 : 0;
        }
        boolean wasPaced = paced;
        votes = voter;
        acknowledged = index;
        paced = earlier >= needed && ticker.nanos() - suspendedUntilNanos >= 0;
        return paced && !wasPaced;
      }
    }

    void entriesSent() {
      sentNanos = ticker.nanos();
    }

    /** Returns the time until entries may be sent; zero if they may be sent now. */
    long delayNanos() {
      return paced ? Math.max(0, sentNanos + INTERVAL.toNanos() - ticker.nanos()) : 0;
    }
  }
}
