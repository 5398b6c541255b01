package io.leasehold.store.member.files;

import io.leasehold.time.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * The durations of the latest syncs of the Raft log. They exclude queueing and the network, so they
 * are comparable between members. Thread-safe; no lock is held during a sync.
 */
public final class SyncTimes {

  private final Ticker ticker;
  private final RecentDurations recent = new RecentDurations();
  private boolean syncing;
  private long startedNanos;

  public SyncTimes(Ticker ticker) {
    this.ticker = ticker;
  }

  public synchronized void started() {
    syncing = true;
    startedNanos = ticker.nanos();
  }

  public synchronized void finished() {
    syncing = false;
    recent.add(ticker.nanos() - startedNanos);
  }

  /** Returns the number of finished syncs. */
  public synchronized long count() {
    return recent.count();
  }

  public synchronized Duration median() {
    return recent.median();
  }

  /** Includes a sync in progress. Empty until a sync has finished. */
  public synchronized Optional<Duration> slowest() {
    long pendingNanos = syncing ? ticker.nanos() - startedNanos : 0;
    return recent.count() == 0
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(Math.max(pendingNanos, recent.max().toNanos())));
  }
}
