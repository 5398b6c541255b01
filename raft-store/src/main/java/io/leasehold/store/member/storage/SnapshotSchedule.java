package io.leasehold.store.member.storage;

import io.leasehold.time.Ticker;
import java.time.Duration;

/**
 * Decides when a snapshot is due: after a number of log bytes or entries, or after an interval if
 * the log has grown. Thread-safe, except for {@link #applied}.
 *
 * <p>The entries are limited because Ratis keeps an index record on the heap for each one until the
 * log is purged. That record is several times as large as the entry of a single acquire.
 */
public final class SnapshotSchedule {

  /** Requested snapshots take at most a tenth of the time, unless they are slow. */
  private static final int REST_FACTOR = 9;

  private static final long REST_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  /** The lowest limit on entries, so that a small byte limit alone decides. */
  private static final long ENTRIES_LEAST = 16_384;

  /** A larger byte limit raises the limit on entries, so that it still retains a longer log. */
  private static final long BYTES_PER_ENTRY = 1_024;

  private final long logBytesMax;
  private final long entriesMax;
  private final long intervalNanos;
  private final Ticker ticker;

  private volatile long logged;
  private volatile long loggedBefore;
  private volatile long entries;
  private volatile long entriesBefore;
  private volatile long beganNanos;
  private volatile long newestNanos;
  private volatile long restedNanos;
  private volatile Taken taken = new Taken(0, Duration.ZERO);

  /** The number and total duration of snapshots taken. */
  public record Taken(long count, Duration took) {}

  public SnapshotSchedule(long logBytesMax, Duration interval, Ticker ticker) {
    this.logBytesMax = logBytesMax;
    this.entriesMax = Math.max(ENTRIES_LEAST, logBytesMax / BYTES_PER_ENTRY);
    this.intervalNanos = interval.toNanos();
    this.ticker = ticker;
    this.beganNanos = ticker.nanos();
    this.newestNanos = ticker.nanos();
    this.restedNanos = ticker.nanos();
  }

  /** Counts an applied entry of this size. Called only on the apply thread. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  public void applied(long bytes) {
    logged += bytes;
    entries++;
  }

  boolean isDue() {
    long since = logged - loggedBefore;
    return since >= logBytesMax
        || entries - entriesBefore >= entriesMax
        || (since > 0 && ticker.nanos() - beganNanos >= intervalNanos);
  }

  /** Returns how long a requested snapshot must wait; not positive if it may start. */
  long restNanos() {
    return restedNanos - ticker.nanos();
  }

  /** Records the start of a snapshot; later entries count toward the next one. */
  void begun() {
    loggedBefore = logged;
    entriesBefore = entries;
    beganNanos = ticker.nanos();
  }

  /** Records the completion of the single snapshot in progress. */
  void taken() {
    long now = ticker.nanos();
    newestNanos = now;
    restedNanos = now + Math.min(REST_FACTOR * (now - beganNanos), REST_NANOS_MAX);
    taken = new Taken(taken.count() + 1, taken.took().plusNanos(now - beganNanos));
  }

  /** Records the installation of the leader's snapshot. */
  public void installed() {
    newestNanos = ticker.nanos();
  }

  /** Returns the time since the last snapshot, or since the node started. */
  public Duration age() {
    return Duration.ofNanos(ticker.nanos() - newestNanos);
  }

  public Taken sinceStart() {
    return taken;
  }
}
