package io.leasehold.store.member.ratis;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks how long this member has waited for the leader to commit a proposal. A proposal counts
 * until it or a later one commits: a leader that rejects everything does not serve either, and the
 * commit of an earlier one says nothing about it. Thread-safe.
 */
public final class ForwardedProposals {

  /** Further proposals are not tracked, which can only shorten a wait. */
  static final int TRACKED_MAX = 1_024;

  private final Ticker ticker;
  private final Deque<Long> sentNanos = new ArrayDeque<>();

  public ForwardedProposals(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Notes a proposal, and returns the argument for {@link #committed}. */
  public synchronized long sent() {
    long now = ticker.nanos();
    if (sentNanos.size() < TRACKED_MAX) {
      sentNanos.addLast(now);
    }
    return now;
  }

  public synchronized void committed(long sent) {
    while (!sentNanos.isEmpty() && sentNanos.getFirst() - sent <= 0) {
      sentNanos.removeFirst();
    }
  }

  public synchronized void clear() {
    sentNanos.clear();
  }

  /** Returns the age of the oldest proposal, or zero. */
  public synchronized Duration longestWait() {
    return Duration.ofNanos(sentNanos.isEmpty() ? 0 : ticker.nanos() - sentNanos.getFirst());
  }
}
